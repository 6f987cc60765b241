export default {
  output: "standalone",
  serverExternalPackages: ["@polis/democracy"], // in Next.js's bundle, the member may not find its worker
};
