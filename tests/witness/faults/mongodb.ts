/**
 * MongoDB. Each server is a replica set of its own, because only a set has transactions and secondaries.
 *
 * @module
 */

import { mongodb } from "../../../src/witness/mongodb.ts";
import { startMongodb, stepUp } from "../../../support/harness/mongodb_servers.ts";
import { NO_PROOFS, PASSWORD, type Seat, type Store } from "./store.ts";

const driver = await import("npm:mongodb@8");

/** Without `directConnection`, the driver would learn the server's own address, and go round the relay. */
const urlOf = ({ authority, name }: Seat): string => `mongodb://${authority}/${name}?directConnection=true`;

async function startSet(stack: AsyncDisposableStack, names: readonly string[]) {
  const flags = ["--replSet", "set", "--oplogSize", "50", "--setParameter", "transactionLifetimeLimitSeconds=900"];
  const server = stack.use(await startMongodb(...flags, "--setParameter", "scramSHA256IterationCount=5000"));
  const client = stack.adopt(new driver.MongoClient(server.url, { directConnection: true }), (own) => own.close());
  const members = [{ _id: 0, host: `${server.host}:${server.port}` }];
  await client.db("admin").command({ replSetInitiate: { _id: "set", members } });
  await stepUp(server);
  for (const name of names) {
    await client.db(name).command({
      createUser: name,
      pwd: PASSWORD,
      roles: ["readWrite"],
      mechanisms: ["SCRAM-SHA-256"],
    });
  }
  return { server, client };
}

export const MONGODB: Store = {
  name: "MongoDB",
  needs: ["mongodb"],
  without: ["lockedTable"],
  mark: "saslStart",
  clients: {
    "URL": { open: (seat) => ({ witness: mongodb(urlOf(seat), { ...NO_PROOFS, driver }) }) },
    "MongoClient": {
      without: ["noPassword"],
      async open(seat) {
        const client = await new driver.MongoClient(urlOf(seat)).connect();
        const use = () => client.db().collection("orders").findOne();
        return { witness: mongodb(client, NO_PROOFS), use, end: () => client.close() };
      },
    },
  },
  async start(stack, names) {
    const { server, client } = await startSet(stack, names);
    const second = await startSet(stack, names);
    await second.client.db("admin").command({ replSetStepDown: 3600, secondaryCatchUpPeriodSecs: 0, force: true });
    return {
      port: server.port,
      primary: server,
      faults: {
        async wrongPassword({ name }) {
          await client.db(name).command({ updateUser: name, pwd: "other" });
          return () => client.db(name).command({ updateUser: name, pwd: PASSWORD });
        },
        async failingCalls({ name }) {
          await client.db(name).command({ collMod: "democracy_witness", validator: { absent: { $exists: true } } });
          return () => client.db(name).command({ collMod: "democracy_witness", validator: {} });
        },
        async lockedRows({ name }) {
          const session = client.startSession();
          session.startTransaction();
          const records = client.db(name).collection<{ _id: string }>("democracy_witness");
          await records.updateMany({ _id: /locked/ }, { $set: { text: "" } }, { session });
          return () => session.endSession();
        },
        replica: ({ relay }) => relay.divert(second.server),
        // Its limit holds for all logins at once. Above it, the server hangs up without a word.
        full: ({ relay }) => relay.divert(),
      },
      async sessions() {
        const stages = [{ $currentOp: { allUsers: true } }, { $project: { effectiveUsers: 1 } }];
        const operations = await client.db("admin").aggregate(stages).toArray();
        return operations.map(({ effectiveUsers }) => ({ name: effectiveUsers?.[0]?.user, isBusy: true }));
      },
    };
  },
};
