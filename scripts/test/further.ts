/**
 * The slow files that CI leaves to a full run, because they test a feature again in further faults, set-ups or sizes.
 * They also run if you name them or their folder.
 *
 * @module
 */

/** Each key is the file that tests the feature on every change. */
export const FURTHER: Readonly<Record<string, readonly string[]>> = {
  "tests/api/broken_member_slow_test.ts": ["tests/api/unfit_members_slow_test.ts"],
  "tests/cli/exec_slow_test.ts": ["tests/cli/exec_deploy_slow_test.ts", "tests/cli/python_slow_test.ts"],
  "tests/cli/job_slow_test.ts": ["tests/cli/job_faults_slow_test.ts"],
  "tests/cli/members/runtimes_slow_test.ts": ["tests/cli/members/harmless_slow_test.ts"],
  "tests/cli/program_slow_test.ts": ["tests/cli/output_slow_test.ts"],
  "tests/cli/store_witness_slow_test.ts": [
    "tests/cli/local_witness_slow_test.ts",
    "tests/cli/reader_rights_slow_test.ts",
  ],
  "tests/fence/rules_slow_test.ts": ["tests/fence/ledger_slow_test.ts", "tests/fence/outages_slow_test.ts"],
  "tests/http/drain_slow_test.ts": ["tests/http/deploy_slow_test.ts"],
  "tests/jobs/store_faults_slow_test.ts": ["tests/jobs/store_cost_slow_test.ts"],
  "tests/kubernetes/control_plane/members_slow_test.ts": ["tests/kubernetes/control_plane/operator_slow_test.ts"],
  "tests/metrics/promtool_slow_test.ts": ["tests/metrics/alerts_slow_test.ts"],
  "tests/protocol/combined/seeds_slow_test.ts": ["tests/protocol/changes/table_slow_test.ts"],
  "tests/protocol/promises/liveness_slow_test.ts": ["tests/protocol/promises/pressure_slow_test.ts"],
  "tests/system/end_to_end/strangers_slow_test.ts": ["tests/system/end_to_end/flood_slow_test.ts"],
  "tests/system/signals/default_slow_test.ts": [
    "tests/system/end_to_end/stopping_slow_test.ts",
    "tests/system/signals/table_slow_test.ts",
  ],
  "tests/ui/browser/browser_slow_test.ts": ["tests/ui/browser/aim_slow_test.ts", "tests/ui/browser/place_slow_test.ts"],
  "tests/witness/deno_kv_slow_test.ts": ["tests/witness/deno_kv_setups_slow_test.ts"],
  "tests/witness/faults/faults_slow_test.ts": ["tests/system/netns/stores_slow_test.ts"],
  "tests/witness/local/processes_slow_test.ts": ["tests/witness/local/runtimes_slow_test.ts"],
  "tests/witness/mongodb_slow_test.ts": ["tests/witness/mongodb_setups_slow_test.ts"],
  "tests/witness/moves_slow_test.ts": ["tests/kubernetes/control_plane/restore_slow_test.ts"],
  "tests/witness/mysql_slow_test.ts": [
    "tests/witness/mysql_handshakes_slow_test.ts",
    "tests/witness/mysql_setups_slow_test.ts",
  ],
  "tests/witness/postgres_read_only_slow_test.ts": ["tests/witness/postgres_switchover_slow_test.ts"],
  "tests/witness/s3_slow_test.ts": ["tests/witness/s3_setups_slow_test.ts"],
};

/** Whether CI leaves the file to a full run. */
export function isFurther(file: string): boolean {
  return Object.values(FURTHER).some((files) => files.includes(file));
}
