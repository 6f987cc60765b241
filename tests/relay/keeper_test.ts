import { assertEquals, assertMatch } from "@std/assert";
import { localPorts } from "../../src/ipc/port.ts";
import { freeMemory } from "../../src/relay/worker/free_memory.ts";
import { ThreadKeeper } from "../../src/relay/worker/keeper.ts";

Deno.test("near the memory limit, only a member whose options ask for it starts the thread, which all then share", async () => {
  const running = new Int32Array(new SharedArrayBuffer(4));
  const entry = "data:text/javascript,self.onmessage = ({ data }) => self.postMessage(data)";
  const keeper = new ThreadKeeper({ entry, flags: [], running }, () => 25 * 2 ** 20);
  const join = (guest, need) => {
    const [near, far] = localPorts();
    keeper.serve(guest, far);
    near.post({ type: "join", need });
    return new Promise((resolve) => near.receive(resolve));
  };
  assertMatch((await join(1, "passing")).reason, /memory limit/);
  assertEquals(running[0], 0);
  assertEquals([(await join(2, "lasting")).guest, (await join(3, "passing")).guest], [2, 3]);
  assertEquals([2, 3].map((guest) => (keeper.dismiss(guest), running[0])), [1, 0]);
});

Deno.test("free memory is what the tightest control group leaves, with its page cache", () => {
  const free = (groups, files) =>
    freeMemory((path) => path === "/proc/self/cgroup" ? groups : files[path.replace("/sys/fs/cgroup/", "")] ?? "");
  const second = {
    "pod/app/memory.max": "max\n",
    "pod/app/memory.current": "500\n",
    "pod/memory.max": "1000\n",
    "pod/memory.current": "990\n",
    "pod/memory.stat": "file 700\ninactive_file 200\nactive_file 100\n",
  };
  const first = {
    "memory/memory.limit_in_bytes": "1000\n",
    "memory/memory.usage_in_bytes": "900\n",
    "memory/memory.stat": "inactive_file 5\ntotal_inactive_file 5\n",
  };
  assertEquals(free("0::/pod/app\n", second), 310);
  assertEquals(free("4:memory:/docker/unseen\n0::/\n", first), 105);
  assertEquals(free("0::/\n", {}), Infinity);
  assertEquals(freeMemory(() => "", () => 7), 7, "the runtime is asked if the files are withheld");
});
