/** A healthy first start, deploy and stop log no warning in any set-up, even with a distant store. */

import { assertEquals } from "@std/assert";
import { Democracy } from "../../mod.ts";
import { local } from "../../src/witness/local.ts";
import { inFullRun } from "../../support/base/full_run.ts";
import { fleet, TIMEOUT } from "../protocol/witness/fleet.ts";
import { until } from "../../support/harness/waiting.ts";

const SECRET = "k3Jx9QpLw2Zr7VbN5tYc8HdF4gSm6AeU";
/** The store's round trip, and how long after the others the last member first starts, in ms. */
const LIVES = [{ roundTrip: 300, lag: 0 }, { roundTrip: 300, lag: 3000 }, { roundTrip: 4, lag: 700 }];
/** No member can tell this first start from a lost record, so it explains the wait and names the option. */
const PATIENT_ADVICE = /normal at a first start.*"patient": false skips/;

const sourceOf = (index) => `10.0.0.${index + 1}:7000`;

/** `isListed` means that a Service lists each pod before its member starts, and marks it before SIGTERM. */
const SET_UPS = {
  "fixed voters": { isFixed: true },
  "a witness": {},
  "a patient witness, as Redis": { patient: true },
  "Kubernetes with a Lease": { isListed: true },
  "Kubernetes with fixed voters": { isFixed: true, isListed: true },
};

/** Returns the warnings of one life, each after the name of its phase. */
async function live({ isFixed, isListed = false, patient }, { size, roundTrip, lag }) {
  await using scene = fleet({ discovery: isListed });
  scene.witness.set({ delay: roundTrip / 2 });
  const sources = Array.from({ length: size }, (_, index) => sourceOf(index));
  const options = isFixed
    ? {
      witness: undefined,
      secret: SECRET,
      ...!isListed && { peers: sources },
      ...(isListed || size === 1) && { clusterSize: size },
    }
    : { witness: { ...scene.through(() => true), patient, adaptiveOutage: true }, ...isListed && { secret: SECRET } };
  const warnings = [];
  const end = (phase, exempt) =>
    warnings.push(...scene.warnings.splice(0).filter((text) => !exempt?.test(text)).map((text) => `${phase}: ${text}`));
  const settle = async () => {
    await scene.until(() => scene.members().every((member) => member.leader() !== null));
    await scene.run(4 * TIMEOUT);
  };
  const stop = (members) => {
    scene.registry.tell({ terminating: members.map(({ source }) => source) });
    return scene.close(members).then(() => scene.registry.tell({}));
  };
  let started = size;
  const succeed = (old) => scene.start({ ...options, source: isFixed ? old.source : sourceOf(started++) });

  for (const source of sources) scene.registry.set(source, true);
  for (const source of sources) {
    if (source === sources.at(-1)) await scene.run(lag);
    scene.start({ ...options, source });
  }
  await settle();
  end("first start", patient && PATIENT_ADVICE);

  for (const old of scene.members()) {
    if (isFixed) await stop([old]);
    const fresh = succeed(old);
    await scene.until(() => fresh.isReady());
    if (!isFixed) await stop([old]);
  }
  await settle();
  end("rolling deploy");

  const olds = scene.members();
  await stop(olds);
  olds.forEach(succeed);
  await settle();
  end("deploy of all at once");

  await stop(scene.members());
  end("stop");
  return warnings;
}

for (const [name, setUp] of Object.entries(SET_UPS)) {
  for (const size of setUp.isFixed ? [1, 3] : [1, 2, 3]) {
    Deno.test(`a healthy life logs no warning: ${name}, ${size} at a time`, async () => {
      for (const life of LIVES) assertEquals(await live(setUp, { size, ...life }), [], JSON.stringify(life));
    });
  }
}

for (const size of [1, ...inFullRun(3)]) {
  Deno.test(`a healthy life logs no warning: local(), ${size} at a time`, async () => {
    await using stack = new AsyncDisposableStack();
    const directory = stack.adopt(await Deno.makeTempDir(), (path) => Deno.remove(path, { recursive: true }));
    const warnings = [];
    const warn = (text, ...details) => details.at(-1).event === "configuration" || warnings.push(text);
    const logger = { debug() {}, info() {}, warn, error: warn };
    const start = async () => {
      // The long timeout keeps a busy machine from causing a true warning.
      const member = stack.use(new Democracy({ ...local("shop", { directory }), timeout: 5000, logger }));
      await until("the member has joined", () => member.isReady() && member.leader() !== null, 60_000);
      return member;
    };
    const fresh = [];
    for (const old of await Promise.all(Array.from({ length: size }, start))) {
      fresh.push(await start());
      await old.close();
    }
    await Promise.all(fresh.map((member) => member.close()));
    assertEquals(warnings, []);
  });
}
