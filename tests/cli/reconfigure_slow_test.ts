import { assertEquals, assertStringIncludes } from "@std/assert";
import { Democracy } from "../../mod.ts";
import { freeAddresses } from "../../support/harness/addresses.ts";
import { Command, runCli } from "../../support/harness/command.ts";
import { QUICK, quiet } from "../../support/harness/members.ts";
import { until } from "../../support/harness/waiting.ts";

Deno.test("a sidecar without --source is reconfigured while it runs", async (t) => {
  const peers = await freeAddresses(1);
  const file = await Deno.makeTempFile();
  await Deno.writeTextFile(file, "(unsealed)\nthe first secret of all\n");
  const token = { DEMOCRACY_RESIGN_TOKEN: "sesame" };
  const sidecar = new Command([
    ...["sidecar", "--id=one", `--peers=${peers}`, "--http=127.0.0.1:0", `--secret-file=${file}`, "--ui"],
    ...['--metadata={"zone":"west"}', "--timeout=60s", "--patience=100ms", "--quarantine=until-idle"],
  ], token);
  const count = (type: string): number => sidecar.events().filter((event) => event.type === type).length;
  const served = (): string | undefined => /serving (\S+)\n/u.exec(sidecar.stderr)?.[1];
  const get = async (path: string) => await (await fetch(served() + path)).json();
  try {
    await until("it serves and leads", () => served() !== undefined && count("elected") === 1, 40_000);

    await t.step("its endpoints and its page show the metadata", async () => {
      assertEquals((await get("/members"))[0].metadata, { zone: "west" });
      assertEquals((await get("/state")).leader.metadata, { zone: "west" });
      const { body } = await fetch(`${served()}/ui/?part=changes`, { signal: AbortSignal.timeout(20_000) });
      let changes = "";
      for await (const chunk of body!.pipeThrough(new TextDecoderStream())) {
        changes += chunk;
        if (/"member".*\n/u.test(changes)) break;
      }
      assertStringIncludes(changes, "west");
    });

    await t.step("cordon needs the token, and holds until uncordon", async () => {
      const refused = await runCli(["cordon", served()!, "--resign-token=wrong"]);
      assertEquals([refused.code, (await get("/state")).leading], [1, true], refused.stderr);
      assertStringIncludes((await runCli(["cordon", served()!], token)).stdout, "one is cordoned");
      const { leading, members } = await get("/state");
      assertEquals([leading, members[0].eligible], [false, false], "leading and eligible after cordon");
      const { code, stdout } = await runCli(["uncordon", served()!], token);
      assertEquals([code, stdout], [0, "one may lead again\n"]);
      await until("it leads again", () => count("elected") === 2 && count("updated") === 2);
    });

    await t.step("it survives an empty secret file, and loads a new secret", async () => {
      await Deno.writeTextFile(file, "");
      await until("it complains", () => sidecar.stderr.includes("Keeping the secrets in use"));
      await Deno.writeTextFile(file, "# the secret goes here\n");
      await until("it refuses a comment", () => sidecar.stderr.includes("has only a comment"));
      const secret = "the second secret of all";
      await Deno.writeTextFile(file, secret);
      const options = { ...QUICK, peers, voters: peers, secret, eligible: false, logger: quiet };
      await using observer = new Democracy({ ...options, source: "127.0.0.1:0", isolation: "none" });
      await until("a member with the new secret meets it", () => "one" in observer.nodes());
    });
  } finally {
    await sidecar.kill();
    await sidecar.ended;
    await Deno.remove(file);
  }
});
