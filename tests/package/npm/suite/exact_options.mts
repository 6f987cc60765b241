// types.mjs compiles this with exactOptionalPropertyTypes, which `tsc --init` turns on. It never runs.
import process from "node:process";
import { Democracy, type Options, type WitnessOptions } from "@polis/democracy";
import { kubernetes } from "@polis/democracy/kubernetes";
import { local, postgres } from "@polis/democracy/witness";

const { DATABASE_URL: url, SECRET: secret, SOURCE: source } = process.env;
const options = url ? { cluster: "billing", witness: postgres(url), secret, source } : local("billing");
new Democracy(options);
new Democracy({ cluster: "billing", witness: postgres(url), secret, source, peers: undefined });
new Democracy({ peers: [], secret, witness: undefined });
new Democracy({ ...kubernetes(), secret });

// The types of the options stay usable in the other direction.
export const timeoutOf = ({ timeout }: Required<Options>): number => timeout;
export const given = (...[first]: ConstructorParameters<typeof Democracy>): Options | WitnessOptions => first;
export const subclass: typeof Democracy = class extends Democracy {
  constructor(options: Options | WitnessOptions) {
    super({ ...options, id: "own" });
  }
};

new Democracy({ peers: [], secrte: secret }); // refused
new Democracy({ peers: undefined }); // refused
new Democracy({ cluster: "billing", witness: undefined }); // refused
new Democracy({ peers: [], timeout: "1s" }); // refused
