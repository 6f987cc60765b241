import { assertRejects } from "@std/assert";
import { startMember } from "../../src/cli/member.ts";

const ALONE = { source: "127.0.0.1:0", peers: [], isolation: "none" };

Deno.test("an empty secret variable is refused, so that no member runs unsealed by accident", async () => {
  for (const name of ["DEMOCRACY_SECRET", "DEMOCRACY_SECRET_FILE"]) {
    const join = () => startMember(ALONE, { [name]: "" }).then(({ democracy }) => democracy.close());
    await assertRejects(join, TypeError, `${name} is set but empty`);
  }
});

Deno.test("--secret overrides a pod's empty variable", async () => {
  const pod = { POD_NAME: "app-0", POD_IP: "127.0.0.1", POD_NAMESPACE: "shop", DEMOCRACY_SECRET: "" };
  const flags = { ...ALONE, service: "app", discovery: "dns", quorum: "none", secret: ["a secret of the test"] };
  const { democracy } = await startMember(flags, pod);
  await democracy.close();
});
