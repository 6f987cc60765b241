/** The limits of the settings of `democracy manifests`: the last value that passes, and the first that is refused. */

import { assertEquals, assertThrows } from "@std/assert";
import { BOUNDS, DEFAULTS } from "../../src/base/limits.ts";
import { manifestOptions } from "../../src/cli/commands/manifest_validation.ts";
import { UsageError } from "../../src/cli/errors/usage_error.ts";
import { jobsLeaseOf } from "../../src/kubernetes/jobs_lease.ts";
import { ALL_VOTE } from "../../src/options/chosen_voters.ts";

const optionsOf = (values) => manifestOptions({ name: "app", image: "app:1", allowNoSecret: true, ...values });

Deno.test("each setting passes up to its limit, and is refused by name beyond it", () => {
  const timeout = BOUNDS.minIntervalsPerTimeout * 100;
  const outage = BOUNDS.minTimeoutsPerOutage * DEFAULTS.timeout;
  for (
    const [setting, good, bad, others] of [
      ["name", "a".repeat(52), "a".repeat(53)],
      ["service", "a".repeat(63), "a".repeat(64)],
      ["image", "a", ""],
      ["sidecar", "a", ""],
      ["replicas", 1, 0],
      ["replicas", 1025, 1026],
      ["port", 65_535, 65_536],
      ["voters", 3, 4],
      ["voters", 9, 8, { workload: "deployment", replicas: 9 }],
      ["replicas", ALL_VOTE, ALL_VOTE + 1, { workload: "deployment" }],
      ["updateStrategy", "rolling", "on-delete", { workload: "deployment" }],
      ["updateStrategy", "on-delete", "never"],
      ["interval", BOUNDS.minInterval, BOUNDS.minInterval - 1],
      ["timeout", timeout, timeout - 1, { interval: 100 }],
      ["timeout", BOUNDS.maxTimeout, BOUNDS.maxTimeout + 1],
      ["outage", outage, outage - 1, { witness: true }],
      ["maxReplicas", 3, 2, { witness: true }],
      ["exec", false, true],
      ["exec", false, true, { witness: true, sidecar: "a" }],
      ["voters", undefined, 3, { witness: true }],
      ["jobsLease", "other", "app", { witness: true }],
      ["probePath", "/", "healthz"],
      ["shutdownTime", 3000, 2999],
      ["shutdownTime", 60_000, 59_999, { witness: true, timeout: 10_000 }],
      ["shutdownTime", 86_400_000, 86_400_001],
    ]
  ) {
    assertEquals(optionsOf({ ...others, [setting]: good })[setting], good, setting);
    assertThrows(
      () => optionsOf({ ...others, [setting]: bad }),
      UsageError,
      setting.split(/[A-Z]/u)[0],
      `${setting}: ${bad}`,
    );
  }
});

Deno.test("a check reaches only the pods that have a command to run it", () => {
  const check = "http://127.0.0.1:8080/healthz";
  const checks = [{}, { sidecar: "a" }, { witness: true, exec: true }].map((each) =>
    optionsOf({ ...each, check }).check
  );
  assertEquals(checks, [undefined, check, check]);
});

Deno.test("the jobs' Lease has a name of its own, which fits even if the other is as long as can be", () => {
  const settings = [{}, { jobsLease: true }, { lease: true }, { lease: "app.jobs" }, { lease: true, jobsLease: false }];
  assertEquals(
    settings.map((each) => optionsOf(each).jobsLease),
    [undefined, "app.jobs", "app.jobs", "app.jobs.jobs", undefined],
  );
  const longest = "a".repeat(248);
  assertEquals(jobsLeaseOf(longest), `${longest}.jobs`);
  assertEquals(jobsLeaseOf(`${longest}b`), `${"a".repeat(232)}ed50f345afde9521.jobs`);
});
