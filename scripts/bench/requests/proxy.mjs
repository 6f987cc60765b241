/** A proxy without a member, which keeps its connections to the target. A follower's cost is compared with it. */

import { Agent, request as send } from "node:http";
import { listen, settings } from "./server.mjs";

const { kind, target } = settings.proxy;
const { hostname, port, origin } = new URL(`http://${target}`);

const PROXIES = {
  pipe() {
    const agent = new Agent({ keepAlive: true });
    return (request, response) => {
      const { method, url: path, headers } = request;
      const onward = send({ hostname, port, agent, method, path, headers }, (answer) => {
        answer.pipe(response.writeHead(answer.statusCode, answer.headers));
      });
      request.pipe(onward.on("error", (error) => fail(error, response)));
    };
  },
  async "http-proxy-3"() {
    const { createProxyServer } = await import("http-proxy-3");
    const proxy = createProxyServer({ target: origin, agent: new Agent({ keepAlive: true }) });
    proxy.on("error", (error, _request, response) => fail(error, response));
    return (request, response) => proxy.web(request, response);
  },
  fetch() {
    return ({ url, method, headers, body }) => {
      const path = url.slice(url.indexOf("/", "http://".length));
      return fetch(origin + path, { method, headers, body, redirect: "manual" });
    };
  },
};

function fail(error, response) {
  console.error(error);
  response.destroy();
}

listen(await PROXIES[kind]());
