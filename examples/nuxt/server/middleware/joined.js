// Nuxt does not await its plugins, so requests wait for the migration here.
export default defineEventHandler(() => globalThis.joined);
