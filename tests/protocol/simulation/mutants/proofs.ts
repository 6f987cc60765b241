/**
 * False proofs of an end, and bugs in the compare-and-swap of `local()`.
 *
 * @module
 */

import type { Mutant } from "./mutant.ts";

export const PROOFS: readonly Mutant[] = [
  {
    bug: "any failure to connect proves an end",
    changes: [{ of: "connectTo", under: "witness", swap: ['codeOf(error) === "ECONNREFUSED"', "true"] }],
    byTests: "tests/witness/local/evidence_test.ts",
  },
  {
    bug: "an unknown answer proves an end",
    changes: [{ of: "knock", under: "witness", swap: ['answer !== "refused"', 'typeof answer !== "string"'] }],
    byTests: "tests/witness/local/evidence_test.ts",
  },
  {
    bug: "a socket is not checked again after its refusal",
    changes: [{
      of: "knock",
      under: "witness",
      swap: [
        "isRefusalProof(evidence.folder, entry) && await evidence.isWatchable(entry)",
        "isRefusalProof(evidence.folder, entry)",
      ],
    }],
    byTests: "tests/witness/local/store_entries_test.ts",
  },
  {
    bug: "a refusal alone proves an end outside Linux",
    changes: [{ of: "isRefusalProof", under: "witness", swap: ['platform === "linux"', "true"] }],
    byTests: "tests/witness/local/refusal_test.ts",
  },
  {
    bug: "a member whose lease may outlive it counts as gone",
    changes: [{
      of: "endsOf",
      under: "witness",
      instead: "(real, proved, isAlone) => real(proved.map((each) => ({ ...each, isOutlived: false })), isAlone)",
    }],
    byTests: "tests/witness/local/entries_test.ts",
  },
  {
    bug: "an entry of an unknown format has no lease that outlives it",
    changes: [{ of: "listEntries", under: "witness", swap: ['kind !== "plain"', 'kind === "outlived"'] }],
    byTests: "tests/witness/local/evidence_test.ts",
  },
  {
    bug: "a closed connection proves an end",
    changes: [{
      of: "watch",
      under: "witness",
      in: "proofs/monitor",
      swap: ["stopListening()", "if (!signal.aborted) return true"],
    }],
    byTests: "tests/witness/local/entries_test.ts",
  },
  {
    bug: "a socket of another kernel is believed",
    changes: [{ of: "storeEvidence", under: "witness", without: ["isThisKernel"] }],
    byTests: "tests/witness/local/store_entries_test.ts",
  },
  {
    bug: "a socket in a folder that others can write to is believed",
    changes: [{ of: "storeEvidence", under: "witness", without: ["isPrivate"] }],
    byTests: "tests/witness/local/store_entries_test.ts",
  },
  {
    bug: "a copied mark of a close is believed",
    changes: [{
      of: "storeEvidence",
      under: "witness",
      swap: ["entry.hasClosed && await isWatchable(entry)", "entry.hasClosed"],
    }],
    byTests: "tests/witness/local/store_entries_test.ts",
  },
  {
    bug: "machines that share a boot id count as one kernel",
    changes: [{ of: "kernelDigests", under: "witness", swap: ["`${identity} ${second}`", "identity"] }],
    byTests: "tests/witness/local/evidence_test.ts",
  },
  {
    bug: "a copy of a socket is believed",
    changes: [{ of: "isOriginal", under: "witness", swap: ["socket?.file !== origin.file", "socket === undefined"] }],
    byTests: "tests/witness/local/store_entries_test.ts",
  },
  {
    bug: "a socket on another device is believed",
    changes: [{ of: "isOriginal", under: "witness", swap: ["socket.device === origin.device", "true"] }],
    byTests: "tests/witness/local/evidence_test.ts",
  },
  {
    bug: "a clone of a running container counts as its restart",
    changes: [{ of: "isOriginal", under: "witness", without: ["isOverlayGone"] }],
    byTests: "tests/witness/local/evidence_test.ts",
  },
  {
    bug: "a file system that ignores locks is believed",
    changes: [{ of: "lock", under: "witness", in: "proofs/locks", swap: ["second === undefined", "true"] }],
    byTests: "tests/witness/local/evidence_test.ts",
  },
  {
    bug: "a member of a store is told that it is alone",
    changes: [{ of: "attachNearby", under: "witness", swap: ["false", "true"] }],
    byTests: "tests/witness/local/store_entries_test.ts",
  },
  {
    bug: "the report of one end says that no other member runs",
    changes: [{ of: "Monitor.#report", under: "witness", swap: ["false", "true"] }],
    byTests: "tests/witness/local/entries_test.ts",
  },
  {
    bug: "a member whose folder was deleted does not register again",
    changes: [{ of: "Monitor.#scan", under: "witness", without: ["register"] }],
    byTests: "tests/witness/local/entries_test.ts",
  },
  {
    bug: "a member of local() does not list the folder again",
    changes: [{ of: "attach", under: "witness", in: "local/attach", without: ["listOthers", "every"] }],
    byTests: "tests/witness/local/evidence_test.ts",
  },
  {
    bug: "a member of local() is alone beside a lease that outlives its holder",
    changes: [{ of: "attach", under: "witness", in: "local/attach", without: ["some", "isOutlived"] }],
    byTests: "tests/witness/local/entries_test.ts",
  },
  {
    bug: "local() believes a socket of another machine",
    changes: [{ of: "localEvidence", under: "witness", swap: ["isSame(hostName, here.hostName)", "true"] }],
    byTests: "tests/witness/local/evidence_test.ts",
  },
  {
    bug: "local() believes a copy of a socket",
    changes: [{ of: "localEvidence", under: "witness", without: ["describeSocket"] }],
    byTests: "tests/witness/local/store_entries_test.ts",
  },
  {
    bug: "local() takes another machine for a reboot",
    changes: [{ of: "localEvidence", under: "witness", swap: ["isSame(entry.hostName, here.hostName)", "true"] }],
    byTests: "tests/witness/local/evidence_test.ts",
  },
  {
    bug: "local() takes an unknown boot for a reboot",
    changes: [{ of: "localEvidence", under: "witness", swap: ['entry.bootId !== ""', "true"] }],
    byTests: "tests/witness/local/entries_test.ts",
  },
  {
    bug: "two unknown machines count as one",
    changes: [{ of: "isSame", under: "witness", in: "local/evidence", swap: ['one !== ""', "true"] }],
    byTests: "tests/witness/local/evidence_test.ts",
  },
  {
    bug: "any text is taken for a pod's UID",
    changes: [{ of: "uidOf", under: "kubernetes", swap: ["UID.test(uid)", "true"] }],
    byTests: "tests/kubernetes/witness_test.ts",
  },
  {
    bug: "a swap on files does not compare the text after its draft",
    changes: [{ of: "swapText", under: "witness", swap: ["text !== expected", "false"] }],
    byTests: "tests/witness/local/versions_test.ts",
  },
  {
    bug: "a swap on files succeeds although the name was taken",
    changes: [{ of: "linkOnce", under: "witness", swap: ["false", "true"] }],
    byTests: "tests/witness/local/versions_test.ts",
  },
  {
    bug: "a pruned folder looks like a new one",
    changes: [{ of: "findLatest", under: "witness", swap: ["await isThere(join(folder, PRUNED))", "false"] }],
    byTests: "tests/witness/local/versions_test.ts",
  },
  {
    bug: "pruning leaves the drafts of paused writers",
    changes: [{ of: "prune", under: "witness", in: "local/versions", without: ["DRAFT_PREFIX"] }],
    byTests: "tests/witness/local/versions_test.ts",
  },
  {
    bug: "a socket on a network file system is believed",
    changes: [{ of: "describeSocket", under: "witness", swap: ["type === false", "false"] }],
    byTests: "tests/witness/local/evidence_test.ts",
  },
  {
    bug: "a later socket with the same inode is believed",
    changes: [{ of: "describeSocket", under: "witness", swap: ["`${type} ${inode} ${birth}`", "`${type} ${inode}`"] }],
    byTests: "tests/witness/local/evidence_test.ts",
  },
  {
    bug: "this process's open files prove another's end",
    changes: [{ of: "isRefusalProof", under: "witness", swap: ["pid === process.pid", "true"] }],
    byTests: "tests/witness/local/refusal_test.ts",
  },
];
