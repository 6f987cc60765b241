/** Each check of the seeds with jobs accepts one small history, and refuses another that differs in one value. */

import { assertEquals } from "@std/assert";
import { checkAccounts } from "../../../../support/simulate/jobs/accounts.ts";
import { checkCompletion } from "../../../../support/simulate/jobs/completion.ts";
import { checkCancels, checkGivenUp } from "../../../../support/simulate/jobs/endings.ts";
import { History } from "../../../../support/simulate/jobs/history.ts";
import { SECOND } from "../../../../support/simulate/jobs/plan.ts";
import {
  checkNoneMissed,
  checkNoStarving,
  checkNoWait,
  hasRecovered,
} from "../../../../support/simulate/jobs/progress.ts";
import { Safety } from "../../../../support/simulate/jobs/safety.ts";
import { EPOCH } from "../../../../support/simulate/jobs/scene.ts";

const PERIOD = 5 * SECOND;
const PLAN = {
  period: PERIOD,
  rerun: true,
  catchUp: "all",
  patience: 0,
  spread: 0,
  slowness: 0,
  retries: 0,
  jitter: 0,
  faultsEnd: 0,
  flushAt: Infinity,
};

const ENDINGS = {
  success: { outcome: "succeeded", result: "returned" },
  failure: { outcome: "failed", result: "threw" },
  crash: { mark: "crashedAt", isTakenOver: true },
  shutdown: { mark: "closedAt" },
  outage: { mark: "troubledAt" },
  isolation: { mark: "troubledAt", isTakenOver: true },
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

  begin({ token = this.history.runs.length, lease = SECOND, attempt = 1, ...rest } = {}) {
    const from = this.now;
    const context = { token, attempt, signal: { aborted: false }, remaining: () => from + lease - this.now };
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
    this.history.addRun(run);
    return run;
  }

  finish(run?) {
    this.begin({ to: this.now, result: "returned", ...run });
  }

  write(last = null, writer = this.a, trigger?) {
    this.history.addSwap({ job: "tick", time: this.now, writer, record: { last, trigger, plan: { since: EPOCH } } });
  }

  /** Plays one whole attempt, on a new member. */
  attempt(ending, { at = PERIOD, isTriggered = false, attempt = 1 } = {}) {
    const { outcome = "lost", result, mark, isTakenOver } = ENDINGS[ending];
    const life = lifeOf(ending);
    const last = { at: EPOCH + at, startedAt: this.now, outcome: "running" };
    this.write(last, life, isTriggered ? last.at : undefined);
    this.finish({ at, isTriggered, attempt, life, result });
    if (mark) life[mark] = this.now;
    this.write({ ...last, outcome }, isTakenOver ? this.b : life);
  }

  /** Plays attempts and commands, a second apart. They concern the firing of `PERIOD`, except `later` and `trigger`. */
  play(story, firing?) {
    const { retries, cancels, claims, pauses } = this.history;
    for (const word of story.match(/\S+/gu) ?? []) {
      const [verb, answer = "accepted"] = word.split(":");
      const command = { from: this.now += SECOND, to: this.now, answer: answer === "unanswered" ? undefined : answer };
      if (verb === "retry") retries.push({ ...command, at: PERIOD, isTriggered: false });
      else if (verb === "cancel") cancels.push({ ...command, claim: claims.at(-1) });
      else if (verb === "pause") pauses.push({ from: 0, to: PERIOD });
      else if (verb === "later") this.attempt("success", { at: 2 * PERIOD });
      else if (verb === "trigger") this.attempt("success", { at: this.now + 1, isTriggered: true });
      else this.attempt(verb, firing);
    }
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

for (
  const [fault, stories, plan] of [
    ["its success", ["crash", "success"]],
    ["its success and a retry", ["failure retry", "success retry"]],
    ["its last failure", ["failure", "failure failure"], { retries: 1 }],
    ["a loss without rerun", ["crash retry", "crash"], { rerun: false }],
    ["a refused retry", ["failure retry:unanswered", "failure retry:refused"]],
    ["the series of its retry", ["crash retry failure", "crash retry failure failure"], { retries: 1 }],
    ["the series of two pending retries", ["failure retry failure retry", "failure retry retry failure"]],
    ["a cancel between attempts", ["crash cancel retry", "crash cancel"]],
    ["a later firing", ["crash later retry", "crash later"]],
  ]
) {
  testCheck("repeat", `a firing begins after ${fault}`, stories, (script, story) => {
    Object.assign(script.plan, plan);
    script.play(`${story} success`);
  });
}

for (const [what, change] of [["time", { at: 2 * PERIOD }], ["kind", { isTriggered: true }]]) {
  testCheck("repeat", `a retry changes the ${what} of a firing`, [{}, change], (script, firing) => {
    script.play("failure retry");
    script.play("success", { attempt: 2, ...firing });
  });
}

testCheck("repeat", "a member repeats its own firing after a flush", ["b", "a"], (script, runner) => {
  script.write({ at: EPOCH, outcome: "running" });
  script.write({ at: EPOCH, outcome: "succeeded" });
  script.isFlushed = true;
  script.write({ at: EPOCH, startedAt: 1, outcome: "running" }, script[runner]);
  script.begin({ life: script[runner] });
});

testCheck("paused", "a paused runOnce begins", [0, SECOND], (script, now) => {
  script.history.heldSince = 0;
  script.now = now;
  script.begin({ job: "migration", at: null });
});

for (
  const [fault, stories, plan, firing] of [
    ["is skipped", ["pause", ""]],
    ["has retries left", ["failure failure", "failure"]],
    ["is given up in a pause", ["pause crash success", "pause crash"], { catchUp: "last" }],
    ["is given up at a refused cancel", ["failure cancel", "failure cancel:refused"]],
    ["is given up after two crashes", ["crash crash isolation", "crash failure crash"]],
    ["is charged for a shutdown", ["crash crash crash", "crash crash shutdown"]],
    ["is given up after 19 outages", ["outage ".repeat(20), "outage ".repeat(19)]],
    ["is charged for an outage of all", ["crash crash crash", "crash crash isolation"], { siege: ["outage"] }],
    ["is not retried", ["crash cancel retry:unanswered", "crash cancel retry"]],
    ["does not get all attempts anew", ["failure cancel retry failure failure", "failure cancel retry failure"]],
    ["is lost, and replaced", ["pause crash trigger", "crash trigger"], { catchUp: "last" }, { isTriggered: true }],
    ["was triggered, and is given up", ["pause failure trigger", "pause failure"], {}, { isTriggered: true }],
  ]
) {
  testCheck("undone", `a firing ${fault}`, stories, (script, story) => {
    Object.assign(script.plan, { retries: 1 }, plan);
    script.play(`${story} later`, firing);
    checkCompletion(script, script.history);
  });
}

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

testCheck("liveness", "nobody claims a firing once writes no longer hang", [4 * SECOND, 3 * SECOND], (script, to) => {
  script.history.hangsOfAllWrites.push({ from: 0, to });
  script.now = 20 * SECOND;
  checkNoWait(script, script.history, [script.a]);
});

for (
  const [fault, good, bad] of [
    ["one crash", { attempt: 2 }, { attempt: 1 }],
    ["the wait after a second crash", { now: 134 * SECOND }, { now: 135 * SECOND }],
    ["a wait that began before the faults ended", { lostAt: -10 * SECOND }, { lostAt: -15 * SECOND }],
  ]
) {
  testCheck("liveness", `the recovery takes longer than ${fault} explains`, [good, bad], (script, how) => {
    const { attempt = 2, lostAt = 10 * SECOND, now = 120 * SECOND } = how;
    script.now = lostAt;
    script.write({ at: EPOCH, outcome: "lost", duration: null, attempt });
    script.now = now;
    hasRecovered(script, script.history, [script.a]);
  });
}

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

testAccount("only a refused cancel follows a trigger", ["accepted", "refused"], (script, answer) => {
  script.finish({ at: PERIOD });
  script.history.triggers.push(0);
  script.history.cancels.push({ claim: { job: "tick" }, from: 1, to: 2, answer });
});

testCheck("undone", "a claim is neither withdrawn nor made up", [true, false], (script, isWithdrawn) => {
  script.plan.catchUp = "last";
  script.write({ at: EPOCH + PERIOD, outcome: "running" });
  if (isWithdrawn) script.write();
  script.play("later");
  checkCompletion(script, script.history);
});

for (
  const [fault, stories] of [
    ["an attempt follows an accepted cancel", ["failure cancel:unanswered success", "failure cancel success"]],
    ["only an earlier retry explains an attempt", ["failure cancel retry success", "retry failure cancel success"]],
  ]
) {
  testCheck("repeat", fault, stories, (script, story) => {
    script.safety.begins = () => {};
    script.play(story);
    checkCancels(script, script.history);
  });
}

for (const [what, at] of [["firing", EPOCH + PERIOD], ["runOnce", null]]) {
  testCheck("repeat", `the cancelled claim of a ${what} is made anew`, ["refused", "accepted"], (script, answer) => {
    script.write({ at, attempt: 1, startedAt: 0, outcome: "running" });
    script.history.cancels.push({ from: 0, to: 0, answer, claim: script.history.claims[0] });
    script.write();
    script.now = SECOND;
    script.write({ at, attempt: 1, startedAt: SECOND, outcome: "running" });
    checkCancels(script, script.history);
  });
}

for (
  const [fault, good, bad] of [
    ["the warning names another firing", { warnedOf: PERIOD }, { warnedOf: 0 }],
    ["its job has retries", { retries: 0 }, { retries: 1 }],
    ["its run was lost", { retries: 0 }, { retries: 0, outcome: "lost" }],
    ["it was not cancelled", { marks: [0, 1] }, {}],
    ["its writer died after the answer", { crashedAt: 5 }, { crashedAt: SECOND }],
    ["its writer died after a read", ...[12, 13].map((time) => ({ isTroubled: true, crashedAt: time * SECOND }))],
  ]
) {
  testCheck("silence", `a firing is given up, and ${fault}`, [good, bad], (script, how) => {
    const { warnedOf, retries = 1, outcome = "failed", marks = [], isTroubled, crashedAt = Infinity } = how;
    const { history, a: writer } = script;
    const last = { at: EPOCH + PERIOD, attempt: 1, startedAt: 0, outcome: "running" };
    const record = { last: { ...last, outcome }, givenUp: [[last.at, 1, 0, ...marks]] };
    Object.assign(script.plan, { retries, catchUp: "last" });
    script.write(last);
    history.addSwap({ job: "tick", time: 0, writer, record, isTroubled });
    history.addRead(writer, record, 2 * SECOND);
    writer.crashedAt = crashedAt;
    if (warnedOf !== undefined) {
      history.warnings.push(`The job "tick" has given up its firing of ${new Date(EPOCH + warnedOf).toISOString()}`);
    }
    checkGivenUp(script, history);
  });
}
