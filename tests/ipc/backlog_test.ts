import { assert, assertEquals } from "@std/assert";
import { LIMITS } from "../../src/base/limits.ts";
import { Backlog } from "../../src/ipc/backlog.ts";

const message = (bytes: number) => ({ name: "ciao", channel: false, body: new Uint8Array(bytes) });

Deno.test("the backlog for the application's thread is bounded in bytes, even with small messages", () => {
  for (const size of [0, 100, LIMITS.messageBytes]) {
    const loop = new Backlog("incoming");
    const application = new Backlog("incoming", loop.buffer);
    let waiting = 0;
    while (loop.admits(message(size))) waiting++;
    assert(waiting * (size + 100) <= LIMITS.backlogBytes.incoming, `${waiting} messages of ${size} bytes wait`);
    assert(waiting >= 60, `only ${waiting} messages of ${size} bytes may wait`);
    assert(application.bytes <= LIMITS.backlogBytes.incoming);
    application.taken(message(size));
    assert(loop.admits(message(size)), "consuming a message should free room");
    assert(!loop.admits(message(size)), "the freed room should equal the message's size");
    for (let taken = 0; taken < waiting; taken++) application.taken(message(size));
    assertEquals(loop.bytes, 0);
  }
});
