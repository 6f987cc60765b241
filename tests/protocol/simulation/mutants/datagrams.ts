/**
 * Bugs in datagrams: the seal, the replay window, fragments and addresses.
 *
 * @module
 */

import type { Mutant } from "./mutant.ts";

export const DATAGRAMS: readonly Mutant[] = [
  {
    bug: "the header is not authenticated",
    changes: [{ of: "Sealer.seal", without: ["setAAD"] }, { of: "Sealer.#decrypt", without: ["setAAD"] }],
    byTests: "tests/wire/seal_test.ts",
  },
  {
    bug: "the authentication tag is not checked",
    changes: [{ of: "Sealer.#decrypt", without: ["final"] }],
    byTests: "tests/wire/seal_test.ts",
  },
  {
    bug: "every datagram has the same nonce",
    changes: [{ of: "Sealer.#nonceOf", without: ["writeUIntBE"] }],
    byTests: "tests/wire/seal_test.ts",
  },
  {
    bug: "every process has the same key",
    changes: [{ of: "Sealer.#deriveKey", swap: ["boot", "''"] }],
    byTests: "tests/wire/seal_test.ts",
  },
  {
    bug: "a replayed datagram is opened",
    changes: [{ of: "Sealer.open", without: ["isFresh"] }],
    byTests: "tests/wire/seal_test.ts",
  },
  {
    bug: "a sender's first datagram can be replayed",
    changes: [{ of: "Sealer.#admit", without: ["mark"] }],
    byTests: "tests/wire/seal_test.ts",
  },
  {
    bug: "replay windows grow without bound",
    changes: [{ of: "Sealer.#admit", without: ["#forgetSilent"] }],
    byTests: "tests/wire/seal_test.ts",
  },
  {
    bug: "a number behind the replay window is fresh",
    changes: [{ of: "ReplayWindow.isFresh", without: ["#newest", "SPAN"] }],
    byTests: "tests/wire/seal_test.ts",
  },
  {
    bug: "the replay window keeps the marks of skipped slots",
    changes: [{ of: "ReplayWindow.mark", without: ["#set", "skipped"] }],
    byTests: "tests/wire/seal_test.ts",
  },
  {
    bug: "the replay window keeps its marks after a long jump",
    changes: [{ of: "ReplayWindow.mark", without: ["fill"] }],
    byTests: "tests/wire/seal_test.ts",
  },
  {
    bug: "a fragment that contradicts its message is accepted",
    changes: [{ of: "isPartOf", instead: "() => true" }],
    byTests: "tests/wire/fragments_test.ts",
  },
  {
    bug: "a repeated fragment counts twice",
    changes: [{ of: "Reassembler.add", without: ["arrived", "duplicate-fragment"] }],
    byTests: "tests/wire/fragments_test.ts",
  },
  {
    bug: "a repeated message is delivered twice",
    changes: [{ of: "Reassembler.add", without: ["remember"] }],
    byTests: "tests/wire/fragments_test.ts",
  },
  {
    bug: "incomplete messages never expire",
    changes: [{ of: "Reassembler.add", without: ["expire"] }],
    byTests: "tests/wire/fragments_test.ts",
  },
  {
    bug: "a sender may have any number of incomplete messages",
    changes: [{ of: "Reassembler.#start", without: ["reassembliesPerSender"] }],
    byTests: "tests/wire/fragments_test.ts",
  },
  {
    bug: "a forgotten sender's bytes still count",
    changes: [{ of: "Reassembler.forget", without: ["#bytes"] }],
    byTests: "tests/wire/fragments_test.ts",
  },
  {
    bug: "port 0 is read as an address",
    changes: [{ of: "addressOf", in: "address_bytes", without: ["address", "port"] }],
    byTests: "tests/wire/wire_test.ts",
  },
  {
    bug: "a wildcard or a group is read as an address",
    changes: [{ of: "addressOf", in: "address_bytes", without: ["isUnicast"] }],
    byTests: "tests/wire/wire_test.ts",
  },
  {
    bug: "an address that is not canonical is written",
    changes: [{ of: "addressBytes", without: ["canonicalAddress"] }],
    byTests: "tests/wire/wire_test.ts",
  },
];
