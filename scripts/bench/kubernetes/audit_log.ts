/**
 * Counts the pods' requests where the API server records them.
 *
 * @module
 */

const POLICY = {
  apiVersion: "audit.k8s.io/v1",
  kind: "Policy",
  omitStages: ["ResponseStarted", "ResponseComplete"],
  rules: [{ level: "Metadata", userGroups: ["system:serviceaccounts"] }],
};

/** An audit log in a temporary folder. */
export class AuditLog {
  readonly #folder = Deno.makeTempDirSync();
  /** Make the API server write this log. */
  readonly flags: readonly string[] = [
    `--audit-policy-file=${this.#folder}/policy`,
    `--audit-log-path=${this.#folder}/log`,
  ];

  constructor() {
    Deno.writeTextFileSync(`${this.#folder}/policy`, JSON.stringify(POLICY));
  }

  /** Returns the verb of each request in a namespace so far. */
  async verbsIn(namespace: string): Promise<string[]> {
    const lines = (await Deno.readTextFile(`${this.#folder}/log`)).split("\n").slice(0, -1);
    return lines.filter((line) => line.includes(`"namespace":"${namespace}"`)).map((line) => JSON.parse(line).verb);
  }
}
