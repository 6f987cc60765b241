export default defineEventHandler(() => {
  const { democracy } = globalThis;
  return Response.json({ id: democracy?.id, members: Object.keys(democracy?.nodes() ?? {}) });
});
