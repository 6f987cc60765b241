/**
 * An npm registry on loopback that serves one packed package.
 *
 * @module
 */

/** Serves `tarball` as the latest version of the package that `manifest` describes. */
export function startNpmRegistry(
  manifest: { readonly name: string; readonly version: string },
  tarball: Uint8Array<ArrayBuffer>,
): AsyncDisposable & { readonly url: string } {
  const { name, version } = manifest;
  const file = `/${name}/-/${version}.tgz`;
  // A later run may get the same port, and must not install this tarball from npm's cache.
  const headers = { "cache-control": "no-store" };
  const server = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, (request) => {
    const { origin, pathname } = new URL(request.url);
    if (pathname === file) return new Response(tarball, { headers });
    if (decodeURIComponent(pathname) !== `/${name}`) return new Response("not found", { status: 404 });
    const versions = { [version]: { ...manifest, dist: { tarball: origin + file } } };
    return Response.json({ name, "dist-tags": { latest: version }, versions }, { headers });
  });
  return { url: `http://127.0.0.1:${server.addr.port}/`, [Symbol.asyncDispose]: () => server.shutdown() };
}
