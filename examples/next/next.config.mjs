export default {
  output: "standalone",
  serverExternalPackages: ["@polis/democracy"], // in Next.js's bundle, the member may not find its worker
  // With webpack, the build would miss the thread that records the member's end.
  outputFileTracingIncludes: { "/*": ["./node_modules/@polis/democracy/dist/*.{js,mjs}"] },
};
