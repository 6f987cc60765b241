import { assertEquals } from "@std/assert";
import { Democracy, type Discovery } from "../../mod.ts";
import { freeAddresses } from "../../support/harness/addresses.ts";
import { collecting } from "../../support/harness/logged.ts";
import { until } from "../../support/harness/waiting.ts";
import { dnsPeers } from "../../src/discovery/dns_peers.ts";
import { endpointsPeers, kubernetesPeers } from "../../src/kubernetes/mod.ts";
import { FakeApiServer } from "./fake/api_server.ts";
import { LACKS } from "../../support/harness/system.ts";
import { skipIf } from "../tools.ts";
import { QUICK, quiet } from "../../support/harness/members.ts";

const SLICE = "/apis/discovery.k8s.io/v1/namespaces/shop/endpointslices/app-x";
const ENDPOINTS = "/api/v1/namespaces/shop/endpoints/app";
const PODS = ["127.0.0.1", "127.0.0.2", "127.0.0.3"];

Deno.test(
  skipIf(LACKS.loopbackRange, "after scaling below the quorum, the last pod blames the list"),
  async (t) => {
    await using api = await FakeApiServer.start();
    let listed: readonly string[] = [];
    const scale = (replicas: number): void => {
      listed = PODS.slice(0, replicas);
      const endpoints = listed.map((ip) => ({ addresses: [ip] }));
      api.put(SLICE, { metadata: { name: "app-x" }, addressType: "IPv4", endpoints });
      api.put(ENDPOINTS, { metadata: { name: "app" }, subsets: [{ addresses: listed.map((ip) => ({ ip })) }] });
    };
    const resolver = { addresses: () => Promise.resolve(listed), services: () => Promise.resolve([]) };
    const kinds: Readonly<Record<string, (port: number) => Discovery>> = {
      api: (port) => kubernetesPeers({ service: "app", port, ...api.options }),
      endpoints: (port) => endpointsPeers({ service: "app", port, ...api.options }),
      dns: (port) => dnsPeers({ host: "app.shop.svc", port, refresh: 100, resolver }),
    };
    for (const [kind, discover] of Object.entries(kinds)) {
      await t.step(kind, async () => {
        const port = Number((await freeAddresses(1))[0]!.split(":")[1]);
        const warnings: string[] = [];
        scale(3);
        const watches = api.requests("watch").length + (kind === "dns" ? 0 : PODS.length);
        const [last, ...others] = PODS.map((ip, index) =>
          new Democracy({
            source: `${ip}:${port}`,
            peers: discover(port),
            clusterSize: 3,
            ...QUICK,
            isolation: "none",
            logger: index === 0 ? collecting(warnings, ["warn"]) : quiet,
          })
        ) as [Democracy, ...Democracy[]];
        try {
          await until("the first pod is ready", () => last.isReady(), 20_000);
          // The fake server does not replay what happened before a watch began.
          await until("all watch", () => api.requests("watch").length >= watches, 20_000);
          await Promise.all(others.map((other) => other.close()));
          warnings.length = 0;
          scale(1);
          const isCause = (text: string): boolean =>
            text.includes("Discovery lists fewer voters than the quorum needs");
          await until("it names the cause", () => warnings.some(isCause), 20_000);
          assertEquals(isCause(last.quorum().why ?? ""), true);
          assertEquals(warnings.filter((text) => /secret|UDP/.test(text)), []);
        } finally {
          await Promise.all([last, ...others].map((member) => member.close()));
        }
      });
    }
  },
);
