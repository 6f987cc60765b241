import { assertEquals } from "@std/assert";
import { Democracy, type Options } from "../../mod.ts";
import { quiet } from "../../support/harness/members.ts";
import { until } from "../../support/harness/waiting.ts";
import { kubernetes } from "../../src/kubernetes/mod.ts";
import { LACKS } from "../../support/harness/system.ts";
import { skipIf } from "../tools.ts";

const POD = { POD_NAME: "app-0", POD_IP: "127.0.0.1", POD_NAMESPACE: "shop" };
const NEXT = "the second secret of all";

Deno.test("a pod follows its secret file, unless it has closed or overrides the secret", async () => {
  const path = await Deno.makeTempFile({ prefix: "democracy_" });
  try {
    await Deno.writeTextFile(path, "the first secret of all");
    const environment = { ...POD, DEMOCRACY_SECRET_FILE: path };
    const pod = kubernetes({ environment, service: "app", discovery: "dns", quorum: "none" });
    const reports: string[] = [];
    const join = (id: string, options: Partial<Options> = {}): Democracy => {
      const log = (text: string): void => void (text.includes(" the secrets in ") && reports.push(`${id}: ${text}`));
      const logger = { ...quiet, info: log, warn: log };
      return new Democracy({ ...pod, id, logger, source: "127.0.0.1:0", peers: [], isolation: "none", ...options });
    };
    await join("closed").close();
    await using _fixed = join("fixed", { secret: "a secret from elsewhere" });
    await using follower = join("follower");
    await follower.ready;
    Deno.writeTextFileSync(path, NEXT);
    await using other = join("other", { secret: NEXT, peers: [follower.source] });
    await until(
      "a member with the new secret meets it",
      () => "follower" in other.nodes() && reports.length > 0,
      60_000,
    );
    assertEquals(reports, [`follower: Loaded the secrets in ${path}`]);
  } finally {
    await Deno.remove(path);
  }
});

Deno.test(
  skipIf(LACKS.symlinks, "a pod keeps its secret while the file is unusable, even at its start, and then follows it"),
  async () => {
    const faults: Record<string, (path: string) => void> = {
      "ENOENT": (path) => Deno.removeSync(path),
      "Cannot read": (path) => {
        Deno.removeSync(path);
        Deno.symlinkSync(path, path);
      },
      "has no secret": (path) => Deno.writeTextFileSync(path, ""),
      "at least one secret": (path) => Deno.writeTextFileSync(path, "(unsealed)\n"),
    };
    await Promise.all(
      Object.entries(faults).map(async ([warning, damage]) => {
        const folder = await Deno.makeTempDir({ prefix: "democracy_" });
        try {
          const path = `${folder}/secret`;
          Deno.writeTextFileSync(path, "the first secret of all");
          const environment = { ...POD, DEMOCRACY_SECRET_FILE: path };
          const pod = kubernetes({ environment, service: "app", discovery: "dns", quorum: "none" });
          damage(path);
          let log = "";
          const write = (text: string): void => void (log += `${text}\n`);
          const logger = { ...quiet, info: write, warn: write };
          await using _member = new Democracy({ ...pod, logger, source: "127.0.0.1:0", peers: [], isolation: "none" });
          const kept = new RegExp(`Keeping the secrets in use.*${warning}`, "u");
          await until(`the member warns "${warning}"`, () => kept.test(log), 60_000);
          Deno.writeTextFileSync(`${path}.new`, NEXT);
          Deno.renameSync(`${path}.new`, path);
          await until(`the member recovers from "${warning}"`, () => log.includes("Loaded the secrets"), 60_000);
        } finally {
          await Deno.remove(folder, { recursive: true });
        }
      }),
    );
  },
);
