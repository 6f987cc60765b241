// A program that chooses the table in Postgres.
import assert from "node:assert/strict";
import { postgres, type TableOptions } from "@polis/democracy/witness";

// A client whose server is away. It has the methods by which a real one is recognized.
const statements: string[] = [];
const client = {
  escapeLiteral: String,
  connect: () => Promise.resolve(),
  query({ text }: { text: string }): Promise<never> {
    statements.push(text);
    return Promise.reject(new Error("away"));
  },
};
const table: TableOptions = { schema: "shop", table: "leaders" };
await assert.rejects(
  postgres(client, { ...table, proofs: false }).read("billing", new AbortController().signal),
  /away/,
);
assert.ok(statements.some((text) => text.includes("shop") && text.includes("leaders")));
assert.throws(() => postgres(client, { table: "" }), TypeError);
console.log("done");
