// A web process needs a member only to ask about the cluster, as this one does. Otherwise give it none.
import { createServer } from "node:http";
import process from "node:process";
import { Democracy } from "@polis/democracy";
import { options } from "./options.mjs";

// This process has no work, so it leaves the lead to the workers.
const democracy = new Democracy(options);
await democracy.ready;

const { HOST = "127.0.0.1", PORT = 3000 } = process.env;
const server = createServer((_request, response) => {
  response.end(JSON.stringify({ leader: democracy.leader()?.id ?? null }));
}).listen(PORT, HOST, () => console.log(`Listening on http://${HOST}:${PORT}`));

for (const signal of ["SIGTERM", "SIGINT"]) process.on(signal, () => server.close()); // the member closes by itself
