import { assertRejects } from "@std/assert";
import { BindError } from "../../../src/base/errors.ts";
import { startMember } from "../../../src/cli/startup/member.ts";

const ALONE = { source: "127.0.0.1:0", peers: [], isolation: "none" };

Deno.test("an empty secret variable is refused, so that no member runs unsealed by accident", async () => {
  for (const name of ["DEMOCRACY_SECRET", "DEMOCRACY_SECRET_FILE"]) {
    const join = () => startMember(ALONE, { [name]: "" }).then(({ democracy }) => democracy.close());
    await assertRejects(join, TypeError, `${name} is set but empty`);
  }
});

Deno.test("a member beyond loopback needs a secret or --allow-no-secret, which overrides a pod's variable", async () => {
  // No interface has this address, so a member that is not refused fails to bind.
  const join = async (values, environment) => await (await startMember(values, environment)).democracy.ready;
  const listed = { source: "192.0.2.1:7000", peers: [], clusterSize: 1, isolation: "none" };
  await assertRejects(() => join(listed, {}), TypeError, "DEMOCRACY_ALLOW_NO_SECRET=true");
  await assertRejects(() => join({ ...listed, allowNoSecret: true }, {}), BindError);
  await assertRejects(() => join({ ...listed, allowNoSecret: true, secret: ["false"] }, {}), TypeError, '"false"');
  const pod = { POD_NAME: "app-0", POD_IP: "192.0.2.1", POD_NAMESPACE: "shop", DEMOCRACY_ALLOW_NO_SECRET: "true" };
  const values = { service: "app", discovery: "dns", quorum: "none", allowNoSecret: false };
  await assertRejects(() => join(values, pod), TypeError, 'needs a "secret"');
});

Deno.test("--secret overrides a pod's empty variable", async () => {
  const pod = { POD_NAME: "app-0", POD_IP: "127.0.0.1", POD_NAMESPACE: "shop", DEMOCRACY_SECRET: "" };
  const flags = { ...ALONE, service: "app", discovery: "dns", quorum: "none", secret: ["a secret of the test"] };
  const { democracy } = await startMember(flags, pod);
  await democracy.close();
});
