// Prints the kind, name and unit of each OpenTelemetry instrument.
import { Democracy } from "@polis/democracy";
import { instrument } from "@polis/democracy/metrics";

const meter = new Proxy({}, {
  get: (_, method) => (name, options) => {
    if (method.startsWith("create")) console.log(method.slice("create".length), name, options?.unit);
    return meter;
  },
});
const democracy = new Democracy({ source: "127.0.0.1:0", peers: [], isolation: "none" });
instrument(democracy, { meterProvider: { getMeter: () => meter } })();
await democracy.close();
