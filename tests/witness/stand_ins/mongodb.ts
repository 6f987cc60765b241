/** A MongoDB server that gives each command only the guarantees that it asks for. */

import { mongodbCopies } from "../../../src/witness/mongodb/client.ts";
import { failure, linkOf } from "./links.ts";

/** Returns what the server gets of a command's value. */
function sent(value) {
  if (Object(value) !== value) return value;
  if (Array.isArray(value)) return value.map(sent);
  return value.toBSON?.() ?? Object.fromEntries(Object.entries(value).map(([name, each]) => [name, sent(each)]));
}

/** The collection's default collation ignores case, and a secondary has no documents yet. */
export class MongodbServer {
  readonly databaseName = "app";
  readonly documents = [];
  isStandalone = false;
  /** Whether it has lost its majority, and still takes itself for the primary. */
  isDeposed = false;
  /** How many commands were answered with something that a crash or a failover could undo. */
  unsafe = 0;
  /** Runs before each command. It may throw, or return the reply. */
  before = (_command) => {};

  connect() {
    return linkOf(mongodbCopies(this)());
  }

  async command(command, { readPreference }) {
    const reply = await this.before(command) ??
      (command.find ? this.#find(command, readPreference) : this.#write(sent(command)));
    return this.isStandalone ? reply : { operationTime: 1, ...reply };
  }

  #find({ filter, collation, readConcern }, readPreference) {
    if (readConcern?.level !== "linearizable") this.unsafe++;
    else if (this.isStandalone) throw failure({ code: 123 });
    else if (this.isDeposed) throw failure({ code: 50 }, "operation exceeded time limit");
    const found = readPreference === "primary" ? this.#matching(filter, collation) : undefined;
    return { cursor: { firstBatch: found ? [{ ...found }] : [] } };
  }

  #write({ documents, updates, query, collation, writeConcern: { w, j } = {} }) {
    if (!j || w !== (this.isStandalone ? 1 : "majority")) this.unsafe++;
    if (query) return { value: this.#matching(query, collation) ?? null };
    if (documents) {
      if (this.documents.some(({ _id }) => _id === documents[0]._id)) return { n: 0, writeErrors: [{ code: 11_000 }] };
      this.documents.push(documents[0]);
    } else {
      const found = this.#matching(updates[0].q, updates[0].collation);
      if (found === undefined) return { n: 0 };
      // A write that changes nothing waits for no replica.
      if (found.text === updates[0].u.$set.text) return { n: 1 };
      Object.assign(found, updates[0].u.$set);
    }
    return this.isDeposed && w === "majority" ? { n: 1, writeConcernError: { errmsg: "timed out" } } : { n: 1 };
  }

  #matching(filter, collation) {
    const folded = (text) => collation?.locale === "simple" ? text : text.toLowerCase();
    return this.documents.find((each) => Object.keys(filter).every((key) => folded(each[key]) === folded(filter[key])));
  }
}
