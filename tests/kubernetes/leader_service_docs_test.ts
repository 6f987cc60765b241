import { assertEquals } from "@std/assert";
import { once } from "node:events";
import { createServer } from "node:http";
import { FakeDemocracy } from "../../src/testing/mod.ts";
import { docBlock } from "../doc_pages.ts";

Deno.test("the documented server answers only as the leader, and finishes its requests after SIGTERM", async () => {
  const code = (await docBlock("js", "const leaderServer")).replace("8080", '0, "127.0.0.1"');
  await using democracy = new FakeDemocracy();
  await democracy.ready;
  const [handled, exited] = [Promise.withResolvers(), Promise.withResolvers()];
  const [listeners, order] = [{}, []];
  const process = {
    once: (name, listener) => listeners[name] = listener,
    exit: () => exited.resolve(order.push("exit")),
  };
  const given = { createServer, democracy, process, handle: (_, response) => handled.resolve(response) };
  const server = new Function(...Object.keys(given), `${code}; return leaderServer`)(...Object.values(given));
  await once(server, "listening");
  async function get() {
    const response = await fetch(`http://127.0.0.1:${server.address().port}/`);
    return [response.status, await response.text()];
  }

  assertEquals(await get(), [503, ""]);
  await democracy.elect();
  const open = get();
  const response = await handled.promise;
  await listeners.SIGTERM();
  order.push("answer");
  response.writeHead(200, { Connection: "close" }).end("done");
  assertEquals(await open, [200, "done"]);
  await exited.promise;
  assertEquals(order, ["answer", "exit"]);
});
