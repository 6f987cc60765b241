// Tests that another member leads well before the lease ends, however a process terminates itself.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import process from "node:process";
import { after, before, describe, it } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { freeAddresses, MemberProcess, PACE, until } from "./support.mjs";

/** Attempts per kind of exit, so that one slow attempt on a busy machine does not decide the result. */
const TRIES = 3;
/** Without a hand-over, the gap would be a timeout, less the interval since the last renewal. */
const LONGEST_GAP = PACE.timeout * 2 / 3;
const ENDINGS = {
  exception: { code: 1, says: /boom/ },
  rejection: { code: 1, says: /boom/ },
  exit: { code: 7, says: /^$/ },
};

const median = (values) => values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)];

/** Three members. A member that exits is restarted. */
class Trio {
  constructor(addresses, start, options) {
    this.options = { peers: addresses, broadcast: false, ...PACE, ...options };
    this.start = start;
    this.members = addresses.map((source, index) => this.member(source, index));
  }

  member(source, index) {
    return new MemberProcess({ ...this.options, id: `m${index}`, source }, this.start);
  }

  async leader() {
    const agreed = () => {
      const named = this.members.map((member) => member.last("leader")?.id);
      return typeof named[0] === "string" && named.every((id) => id === named[0]) ? named[0] : undefined;
    };
    const id = await until(agreed, "all to agree");
    // Wait out the quarantine. A newly started member does not vote yet, so a handover to it would fail.
    await sleep(PACE.timeout + 5 * PACE.interval);
    return agreed() === id ? this.members[Number(id.slice(1))] : this.leader();
  }

  /** Returns the time in ms from the leader's exit until another member leads, and how the leader exited. */
  async gap(way) {
    const leader = await this.leader();
    const others = this.members.filter((member) => member !== leader);
    const [from] = [Math.max(...this.members.flatMap(({ lines }) => lines).map(({ token }) => token ?? 0))];
    leader.ask(`die ${way}`);
    const dying = await until(() => leader.last("dying"), `${way} to begin`);
    const elected = await until(
      () => others.map((member) => member.last("elected")).find((line) => line?.token > from),
      "another to lead",
    );
    const end = await leader.exited;
    const index = this.members.indexOf(leader);
    this.members[index] = this.member(this.options.peers[index], index);
    return { ms: Math.max(0, elected.at - dying.at), end, stderr: leader.stderr };
  }

  async gaps(way) {
    const gaps = [];
    for (let tried = 0; tried < TRIES; tried++) gaps.push(await this.gap(way));
    return gaps;
  }

  kill() {
    for (const { child } of this.members) child.kill("SIGKILL");
  }
}

/** Declares the tests for one runtime. `start` holds the launch options of `MemberProcess`. */
export function describeEndings(name, start) {
  for (const isolation of ["worker", "none"]) {
    describe(`endings in ${name}, isolation ${isolation}`, () => {
      let trio;
      before(async () => {
        trio = new Trio(await freeAddresses(3), start, { isolation });
      });
      after(() => trio.kill());
      for (const [way, { code, says }] of Object.entries(ENDINGS)) {
        it(`${way} hands over before the lease ends, and keeps its exit status`, async () => {
          const gaps = await trio.gaps(way);
          for (const { end, stderr } of gaps) {
            assert.deepEqual(end, { code, signal: null });
            assert.match(stderr, says);
          }
          const ms = median(gaps.map((gap) => gap.ms));
          // Bun reports an unhandled rejection after an unpredictable delay, and the member leads until then.
          if (name === "Bun" && way === "rejection") return;
          assert.ok(ms <= LONGEST_GAP, `nobody led for ${ms} ms, more than ${LONGEST_GAP}`);
        });
      }
    });
  }

  describe(`signals in ${name}`, () => {
    const member = async (options, launch = start) => {
      const process = new MemberProcess(
        { source: "127.0.0.1:0", peers: [], broadcast: false, quarantine: "until-idle", ...PACE, ...options },
        launch,
      );
      await until(() => process.last("elected"), "it to lead");
      return process;
    };

    for (const signal of ["SIGTERM", "SIGINT"]) {
      it(`${signal} closes the member, and then ends the process`, async () => {
        const alone = await member({ signals: ["SIGTERM", "SIGINT"] });
        alone.child.kill(signal);
        assert.deepEqual(await alone.exited, { code: null, signal });
        assert.equal(alone.last("resigned")?.reason, "closed");
        assert.equal(alone.stderr, "");
      });
    }

    it("a signal also ends the process as PID 1", { skip: spaceless() }, async () => {
      const { program = process.execPath, args = [], env } = start;
      const alone = await member({ signals: ["SIGTERM"] }, {
        ...{ program: "unshare", args: ["--pid", "--fork", "--kill-child", program, ...args], env },
      });
      const [child] = spawnSync("pgrep", ["-P", String(alone.child.pid)]).stdout.toString().split("\n");
      process.kill(Number(child), "SIGTERM");
      assert.deepEqual(await alone.exited, { code: 143, signal: null });
      assert.equal(alone.last("resigned")?.reason, "closed");
    });
  });
}

/** Returns the reason why a program cannot run as PID 1 here, or false if it can. */
function spaceless() {
  const { status } = spawnSync("unshare", ["--pid", "--fork", "true"]);
  return status === 0 ? false : "this machine cannot create PID namespaces";
}
