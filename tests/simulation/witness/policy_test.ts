import { Stage, TIMEOUT } from "./stage.ts";

Deno.test("a member writes a notice for an outgoing set when the current one has lapsed", () => {
  const stage = new Stage({});
  const { a, b, c, world } = stage;
  stage.found([a]);
  stage.exile(a);
  stage.append(b, [b]);
  stage.run(200);
  world.command(b, { kind: "close", graceful: false });
  stage.run(2 * TIMEOUT);
  stage.free.add(c);
  stage.takesOver(c);
});
