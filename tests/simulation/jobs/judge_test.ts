/** Each check of the seeds with jobs accepts one small history, and refuses another that differs in one value. */

import { assertEquals } from "@std/assert";
import { checkAccounts } from "../../support/simulate/jobs/accounts.ts";
import { History } from "../../support/simulate/jobs/history.ts";
import { SECOND } from "../../support/simulate/jobs/plan.ts";
import { checkNoneMissed, checkNoStarving, checkNoWait, hasRecovered } from "../../support/simulate/jobs/progress.ts";
import { Safety } from "../../support/simulate/jobs/safety.ts";
import { EPOCH } from "../../support/simulate/jobs/scene.ts";

const PERIOD = 5 * SECOND;
const PLAN = {
  period: PERIOD,
  rerun: true,
  patience: 0,
  spread: 0,
  slowness: 0,
  retries: 0,
  jitter: 0,
  faultsEnd: 0,
  flushAt: Infinity,
};

function lifeOf(name) {
  return { name, startedAt: 0, skew: 0, closedAt: Infinity, crashedAt: Infinity, troubledAt: -Infinity };
}

/** A scene of two members, whose time and history the test writes. */
class Script {
  now = 0;
  plan = { ...PLAN };
  a = lifeOf("a");
  b = lifeOf("b");
  history = new History();
  safety = new Safety(this, this.history);
  failed = [];
  fail = (check) => this.failed.push(check);
  count() {}

  begin({ token = this.history.runs.length, lease = SECOND, ...rest } = {}) {
    const from = this.now;
    const context = { token, signal: { aborted: false }, remaining: () => from + lease - this.now };
    const run = {
      job: "tick",
      at: from,
      isTriggered: false,
      life: this.a,
      context,
      from,
      to: Infinity,
      promised: from + lease,
      ...rest,
    };
    this.safety.begins(run);
    this.history.runs.push(run);
    return run;
  }

  finish(run?) {
    this.begin({ to: this.now, result: "returned", ...run });
  }

  write(last?) {
    this.history.swaps.push({ job: "tick", time: this.now, writer: this.a, record: { last, plan: { since: EPOCH } } });
  }

  recover({ firings = 4, late = 0, writes = 2, step = PERIOD, result = "returned", settled = "a" }) {
    for (let at = 0; at < firings * step; at += step) {
      this.now = at + late;
      this.finish({ at, result: result ?? undefined });
      for (let count = 0; count < writes; count++) this.write();
    }
    this.history.settled.add(this[settled]);
    this.now = 120 * SECOND;
    hasRecovered(this, this.history, [this.a]);
  }
}

function testCheck(check, fault, [good, bad], play) {
  Deno.test(`the check "${check}" fails if ${fault}`, () => {
    const [sound, broken] = [new Script(), new Script()];
    play(sound, good);
    play(broken, bad);
    assertEquals([sound.failed, broken.failed], [[], [check]]);
  });
}

for (const [whose, crashedAt] of [["a live", Infinity], ["a crashed", 0]]) {
  testCheck("overlap", `a run begins within the lease of ${whose} runner`, [SECOND, SECOND - 1], (script, now) => {
    script.begin().life.crashedAt = crashedAt;
    script.now = now;
    script.begin({ life: script.b });
  });
}

testCheck("stale", "a run begins without a lease", [1, 0], (script, lease) => script.begin({ lease }));

for (const [fault, runner, tokens] of [["falls", "a", [5, 4]], ["passes to another runner", "b", [6, 5]]]) {
  testCheck("token", `a token ${fault}`, tokens, (script, token) => {
    script.finish({ token: 5 });
    script.begin({ token, life: script[runner] });
  });
}

testCheck("token", "a token was not minted", [5, 6], (script, token) => {
  script.plan.hasFencing = true;
  script.history.minted.add(5);
  script.begin({ token });
});

for (const final of ["succeeded", "failed"]) {
  testCheck("repeat", `a firing begins that has ${final}`, ["lost", final], (script, outcome) => {
    script.write({ at: EPOCH, outcome });
    script.begin({ life: script.b });
  });
}

testCheck("repeat", "a member repeats its own firing after a flush", ["b", "a"], (script, runner) => {
  script.write({ at: EPOCH, outcome: "succeeded" });
  script.isFlushed = true;
  script.begin({ life: script[runner] });
});

testCheck("repeat", "a firing begins twice without rerun", [true, false], (script, rerun) => {
  script.plan.rerun = rerun;
  script.finish();
  script.begin();
});

testCheck("unfinished", "runOnce resolves without a success", ["returned", "threw"], (script, result) => {
  script.finish({ job: "migration", at: null, result });
  script.safety.resolves(script.b);
});

testCheck("cut-off", "a healthy run is aborted", [0, -Infinity], (script, troubledAt) => {
  script.a.troubledAt = troubledAt;
  script.safety.aborts(script.begin());
});

testCheck("liveness", "nobody claims a firing", ["running", "succeeded"], (script, outcome) => {
  script.write({ outcome });
  script.now = 20 * SECOND;
  checkNoWait(script, script.history, [script.a]);
});

testCheck("liveness", "a slow store stops the schedule", [25 * SECOND, 30 * SECOND], (script, now) => {
  script.plan.slowness = SECOND;
  script.now = now;
  checkNoStarving(script, script.history);
});

for (
  const [check, fault, flaw] of [
    ["liveness", "firings stop", { firings: 3 }],
    ["liveness", "firings are late", { late: SECOND }],
    ["liveness", "firings are skipped", { step: 2 * PERIOD }],
    ["liveness", "runs are aborted", { result: null }],
    ["liveness", "runOnce does not settle", { settled: "b" }],
    ["cost", "a firing takes three writes", { writes: 3 }],
  ]
) testCheck(check, `${fault} after the faults`, [{}, flaw], (script, how) => script.recover(how));

testCheck("liveness", "a member whose writes hang delays a firing", [5 * SECOND, 11 * SECOND], (script, late) => {
  Object.assign(script.plan, { hasHangingWriter: true, faultsEnd: 2 * PERIOD });
  script.now = PERIOD + late;
  script.finish({ at: PERIOD });
  checkNoneMissed(script, script.history);
});

/** `explain` has to account for the firing of `PERIOD`. */
function testAccount(fault, values, explain) {
  testCheck("silence", fault, values, (script, value) => {
    script.write();
    explain(script, value);
    script.now = 2 * PERIOD;
    script.finish();
    checkAccounts(script, script.history);
  });
}

testAccount("a warning gives the time of another firing", [PERIOD, 0], ({ history }, at) => {
  history.warnings.push(`The job "tick" has skipped its firing of ${new Date(EPOCH + at).toISOString()}, because`);
});

testAccount("a lost firing was due before a pause", [PERIOD, PERIOD + 1], ({ history }, from) => {
  history.pauses.push({ from, to: from + SECOND });
});

testAccount("a firing does not get its retry", [0, 1], (script, retries) => {
  script.plan.retries = retries;
  script.finish({ at: PERIOD, result: "threw" });
});

testAccount("no run follows a trigger", [EPOCH, undefined], (script, trigger) => {
  script.finish({ at: PERIOD });
  script.history.triggers.push(0);
  script.history.swaps[0].record.trigger = trigger;
});
