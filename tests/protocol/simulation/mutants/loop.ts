/**
 * Bugs between the kernel and the application: the loop's clocks, the state file, and what `isLeader()` reads.
 *
 * @module
 */

import type { Mutant } from "./mutant.ts";

export const LOOP: readonly Mutant[] = [
  {
    bug: "a vote is sent although its save has failed",
    changes: [{ of: "Saver.step", under: "worker", swap: ["failure === undefined", "true"] }],
    byTests: "tests/worker/saver_test.ts",
  },
  {
    bug: "the core's effects are applied without a save",
    changes: [{ of: "Saver.step", under: "worker", swap: ["this.#file.save(first.state)", "undefined"] }],
    byTests: "tests/worker/saver_test.ts",
  },
  {
    bug: "a failed write is reported as a success",
    changes: [{ of: "StateFile.save", under: "worker", swap: ["messageOf(error)", "undefined"] }],
    byTests: "tests/worker/state_file_test.ts",
  },
  {
    bug: "a member goes on although another process has taken its file",
    changes: [{ of: "StateFile.save", under: "worker", without: ["StateError"] }],
    byTests: "tests/worker/state_file_test.ts",
  },
  {
    bug: "a file that another process has written is overwritten",
    changes: [{ of: "StateFile.#write", under: "worker", without: ["#error"] }],
    byTests: "tests/worker/state_file_test.ts",
  },
  {
    bug: "a damaged state file is believed",
    changes: [{ of: "StateFile.#parse", under: "worker", without: ["withHeader"] }],
    byTests: "tests/worker/state_file_test.ts",
  },
  {
    bug: "another member's state file is believed",
    changes: [{ of: "StateFile.#parse", under: "worker", without: ["member"] }],
    byTests: "tests/worker/state_file_test.ts",
  },
  {
    bug: "another cluster's state file is believed",
    changes: [{ of: "StateFile.#parse", under: "worker", without: ["cluster"] }],
    byTests: "tests/worker/state_file_test.ts",
  },
  {
    bug: "the votes of another address spare the quarantine",
    changes: [{ of: "StateFile.#parse", under: "worker", without: ["electorate"] }],
    byTests: "tests/worker/state_file_test.ts",
  },
  {
    bug: "the state is renamed before it is on the disk",
    changes: [{ of: "replaceFile", under: "worker", without: ["syncPath", "draft"] }],
    byTests: "tests/worker/state_file_test.ts",
  },
  {
    bug: "the rename of the state is not made durable",
    changes: [{ of: "replaceFile", under: "worker", without: ["syncPath", "dirname"] }],
    byTests: "tests/worker/state_file_test.ts",
  },
  {
    bug: "a link to the state file is replaced",
    changes: [{ of: "linkTarget", under: "worker", instead: "(real, path) => path" }],
    byTests: "tests/worker/state_file_test.ts",
  },
  {
    bug: "a command is stepped at the time of the step before",
    changes: [{ of: "Loop.#run", under: "worker", swap: ["this.#clock.now()", "this.#member.context.now"] }],
    byTests: "tests/worker/loop_clocks_test.ts",
  },
  {
    bug: "a tick does not read the wall clock",
    changes: [{ of: "Loop.#tick", under: "worker", swap: ["this.#clock.wall()", "this.#member.context.wall"] }],
    byTests: "tests/worker/loop_clocks_test.ts",
  },
  {
    bug: "a message is sealed between a clock jump and the new boot",
    changes: [{ of: "Loop.#maySend", under: "worker", without: ["hasClockJumped", "#run"] }],
    byTests: "tests/worker/loop_clocks_test.ts",
  },
  {
    bug: "datagrams keep the old boot",
    changes: [{ of: "Loop.#perform", under: "worker", without: ["#wire", "reboot"] }],
    byTests: "tests/worker/loop_clocks_test.ts",
  },
  {
    bug: "a prepared leave says that no vote is in force",
    changes: [{ of: "prepareLeave", under: "worker", swap: ["false", "true"] }],
    byTests: "tests/worker/loop_clocks_test.ts",
  },
  {
    bug: "a deadline is published on the worker's clock",
    changes: [{
      of: "Loop.#perform",
      under: "worker",
      swap: ["this.#offset.translate(effect.deadline)", "effect.deadline"],
    }],
    byTests: "tests/worker/loop_clocks_test.ts",
  },
  {
    bug: "the two threads' clocks are taken for one at the start",
    changes: [{ of: "Loop.constructor", under: "worker", swap: ["start.sentAt", "now"] }],
    byTests: "tests/worker/loop_clocks_test.ts",
  },
  {
    bug: "a loop that has ended still leads",
    changes: [{ of: "Loop.#end", under: "worker", without: ["#leads"] }],
    byTests: "tests/worker/loop_test.ts",
  },
  {
    bug: "the offset between the clocks has the wrong sign",
    changes: [{ of: "ClockOffset.translate", under: "worker", swap: ["this.#offset", "-this.#offset"] }],
    byTests: "tests/worker/loop_clocks_test.ts",
  },
  {
    bug: "a stamp is compared with an earlier time",
    changes: [{
      of: "StallWatch.#age",
      under: "worker",
      swap: ["this.offset.observe(stamped, now)", "this.offset.observe(this.stamp.readProgress(), now)"],
    }],
    byTests: "tests/worker/loop_test.ts",
  },
  {
    bug: "isLeader() does not compare the slot's generation",
    changes: [{ of: "LeaseView.#holds", under: "ipc", without: ["taken", "generation"] }],
    byTests: "tests/ipc/lease_view_test.ts",
  },
  {
    bug: "isLeader() ignores that the lead has ended",
    changes: [{ of: "LeaseView.#holds", under: "ipc", without: ["leading"] }],
    byTests: "tests/ipc/lease_view_test.ts",
  },
  {
    bug: "isLeader() does not notice a lead that ends while it reads",
    changes: [{ of: "LeaseView.isLeader", under: "ipc", swap: ["this.#cell.version === this.#leadVersion", "true"] }],
    byTests: "tests/ipc/lease_view_test.ts",
  },
  {
    bug: "a silenced view still leads",
    changes: [{ of: "LeaseView.isLeader", under: "ipc", without: ["#silence"] }],
    byTests: "tests/ipc/lease_view_test.ts",
  },
  {
    bug: "a lead that moves to another slot keeps the former slot's deadline",
    changes: [{ of: "LeaseView.#isFresh", under: "ipc", swap: ["this.#leaseVersion = -1", "0"] }],
    byTests: "tests/ipc/lease_view_test.ts",
  },
  {
    bug: "isLeader() ignores the monotonic clock",
    changes: [{ of: "LeaseClock.isBefore", under: "ipc", without: ["#monotonic", "deadline"] }],
    byTests: "tests/ipc/lease_view_test.ts",
  },
  {
    bug: "isLeader() ignores the wall clock",
    changes: [{ of: "LeaseClock.isBefore", under: "ipc", without: ["wall", "wallDeadline"] }],
    byTests: "tests/ipc/lease_view_test.ts",
  },
  {
    bug: "isLeader() takes a cached time for the present",
    changes: [{ of: "LeaseClock.isBefore", under: "ipc", swap: ["CHECK_AGE", "0"] }],
    byTests: "tests/ipc/lease_view_test.ts",
  },
  {
    bug: "the remaining time is that of the later deadline",
    changes: [{ of: "LeaseClock.until", under: "ipc", swap: ["min", "max"] }],
    byTests: "tests/ipc/lease_view_test.ts",
  },
  {
    bug: "a published deadline is rounded up",
    changes: [{
      of: "Seqlock.#put",
      under: "ipc",
      swap: ["Math.min(Number.MAX_SAFE_INTEGER, value)", "Math.ceil(value)"],
    }],
    byTests: "tests/ipc/lease_view_test.ts",
  },
  {
    bug: "a read that a write has torn is believed",
    changes: [{ of: "Seqlock.read", under: "ipc", swap: ["this.version === version", "true"] }],
    byTests: "tests/ipc/lease_view_test.ts",
  },
  {
    bug: "the loop saves no votes",
    changes: [{
      of: "Loop.constructor",
      under: "worker",
      swap: [
        'new Saver(this.#member, storage, (...line) => port.post({ type: "log", line }))',
        "new Saver(this.#member, undefined, () => {})",
      ],
    }],
    byTests: "tests/worker/loop_clocks_test.ts",
  },
  {
    bug: "a reading of the other clock is compared with the time of the last step",
    changes: [{ of: "Loop.#execute", under: "worker", swap: ["this.#clock.now()", "this.#member.context.now"] }],
    byTests: "tests/worker/loop_clocks_test.ts",
  },
];
