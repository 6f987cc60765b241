/** Plays healthy and faulty lives of real members, and asks Prometheus which of the shipped alerts they fire. */

import { toolTest } from "../tools.ts";
import { assertAlerts, PERIOD, PROMTOOL, Service } from "./service.ts";

function alertTest(name, alerts, play) {
  return toolTest(PROMTOOL, name, async () => {
    const service = new Service();
    await play(service).finally(() => service.network.close());
    await assertAlerts(service, alerts);
  });
}

const refuse = () => Promise.reject(new Error("No connection"));
const DECLARATIONS = {
  "named work": (member, work) => void member.election("feed").whileLeading(work),
  "a shard's start": (member, start) => void member.spread(["a", "b", "c", "d"], { start }),
};

for (const [kind, declare] of Object.entries(DECLARATIONS)) {
  const untilMended = { fired: ["WorkFailing"], firing: [] };
  await alertTest(`${kind} that fails everywhere alerts until it recovers`, untilMended, async (service) => {
    for (const member of service.start(2)) declare(member, () => service.network.now < 200_000 && refuse());
    await service.run(345);
  });

  await alertTest(`${kind} that takes 20 s to fail alerts`, { fired: ["WorkFailing"] }, async (service) => {
    for (const member of service.start(3)) declare(member, () => service.network.sleep(20_000).then(refuse));
    await service.run(240);
  });

  await alertTest(`${kind} that fails for a minute is silent`, {}, async (service) => {
    for (const member of service.start(2)) declare(member, () => service.network.now < 60_000 && refuse());
    await service.run(240);
  });
}

await alertTest(
  "default work that takes 20 s to fail alerts",
  { fired: ["WorkFailing", "Flapping"] },
  async (service) => {
    for (const member of service.start(3)) void member.whileLeading(() => service.network.sleep(20_000).then(refuse));
    await service.run(240);
  },
);

await alertTest("work that loses its connection every 90 s is silent", {}, async (service) => {
  void service.start(1)[0].election("feed").whileLeading(() => service.network.sleep(90_000).then(refuse));
  await service.run(330);
});

await alertTest("a cordoned sole candidate is silent, even after failures", {}, async (service) => {
  const [sole] = service.start(2);
  for (const declare of Object.values(DECLARATIONS)) declare(sole, refuse);
  await service.run(30);
  await sole.update({ eligible: false });
  await service.run(300);
});

await alertTest(
  "a cordon ends the alert about failing work",
  { fired: ["WorkFailing"], firing: [] },
  async (service) => {
    const [sole] = service.start(2);
    void sole.election("feed").whileLeading(refuse);
    await service.run(195);
    await sole.update({ eligible: false });
    await service.run(195);
  },
);

await alertTest("a deploy in which each old replica leads once is silent", {}, async (service) => {
  const old = [6, 5, 4, 3, 2].flatMap((weight) => service.start(1, { weight }));
  for (const member of old) {
    service.start(1, { weight: 1 });
    await service.run(PERIOD);
    await service.stop(member);
  }
  await service.run(30);
});

await alertTest("leaders that lose four leases between them flap", { fired: ["Flapping"] }, async (service) => {
  const members = service.start(3);
  await service.run(60);
  for (let cut = 0; cut < 4; cut++) {
    service.network.partition(members.filter((member) => member.isLeader()));
    await service.network.advance(4000);
    service.network.heal();
    await service.run(PERIOD);
  }
});
