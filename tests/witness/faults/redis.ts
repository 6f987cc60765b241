/**
 * Redis, alone, with Sentinel and as a cluster.
 *
 * @module
 */

import { redis, type RedisClient } from "../../../src/witness/redis.ts";
import { freePort, startRedis, startSentinel } from "../../../support/harness/servers.ts";
import { connect, io, ioredis, nodeRedis } from "../redis_clients.ts";
import { eventually } from "../support.ts";
import {
  type Client,
  type Fault,
  NO_PROOFS,
  PASSWORD,
  type SceneName,
  type Seat,
  type Servers,
  type Store,
} from "./store.ts";

function byUrl(driver: object): Client {
  return { open: ({ authority }) => ({ witness: redis(`redis://${authority}`, { ...NO_PROOFS, driver }) }) };
}

type Open = (
  seat: Seat,
  servers: Servers,
) => Promise<RedisClient & AsyncDisposable & { get(key: string): Promise<unknown> }>;

function byClient(open: Open, ...without: SceneName[]): Client {
  return {
    // The application could not connect it without the password.
    without: ["noPassword", ...without],
    lendsIn: ["wrongPassword", "full"],
    async open(seat, servers) {
      const client = await open(seat, servers);
      return { witness: redis(client, NO_PROOFS), use: () => client.get("orders"), end: client[Symbol.asyncDispose] };
    },
  };
}

const at = ({ port }: { readonly port: number }) => ({ host: "127.0.0.1", port });
const loginOf = ({ name }: Seat) => ({ username: name, password: PASSWORD });

async function startOne(stack: AsyncDisposableStack, names: readonly string[], settings: Record<string, string>) {
  const aclfile = stack.adopt(await Deno.makeTempFile({ prefix: "democracy_acl_" }), (path) => Deno.remove(path));
  const users = ["default", ...names].map((name) => `user ${name} on >${PASSWORD} ~* &* +@all\n`);
  await Deno.writeTextFile(aclfile, users.join(""));

  const primary = stack.use(await startRedis({ settings: { aclfile, ...settings } }));
  const admin = stack.use(await io(new ioredis.Redis(primary.url, { password: PASSWORD })));
  await admin.ping();
  const wrongPassword: Fault = async ({ name }) => {
    await admin.acl("SETUSER", name, "resetpass", ">other");
    return () => admin.acl("SETUSER", name, `>${PASSWORD}`);
  };
  const failingCalls: Fault = async ({ name }) => {
    await admin.acl("SETUSER", name, "resetkeys");
    return () => admin.acl("SETUSER", name, "allkeys");
  };
  const sessions = async () =>
    String(await admin.client("LIST")).match(/(?<= user=)\w+/gu)!.map((name) => ({ name, isBusy: false }));
  return { port: primary.port, primary, admin, faults: { wrongPassword, failingCalls }, sessions };
}

export const REDIS: Store = {
  name: "Redis",
  needs: ["redis"],
  without: ["lockedRows", "lockedTable"],
  clients: {
    "URL with ioredis": byUrl(ioredis),
    "URL with node-redis": { ...byUrl(nodeRedis), isNightly: true },
    "ioredis": byClient(({ authority }) => io(new ioredis.Redis(`redis://${authority}`))),
    "node-redis": byClient(({ authority }) => connect(nodeRedis.createClient({ url: `redis://${authority}` }))),
    "ioredis with Sentinel": byClient(
      (seat, { sentinel }) =>
        io(
          new ioredis.Redis({ ...loginOf(seat), name: "primary", sentinels: [at(sentinel!)], natMap: () => at(seat) }),
        ),
      "replica",
    ),
  },
  async start(stack, names) {
    const first = await startOne(stack, names, { appendonly: "yes", "repl-diskless-sync-delay": "0" });
    const replica = await startOne(stack, names, { replicaof: `127.0.0.1 ${first.port}`, masterauth: PASSWORD });
    // Its administrator takes the one connection.
    const full = await startOne(stack, names, { maxclients: "1" });
    const sentinel = stack.use(await startSentinel(first.primary));
    await using watcher = await io(new ioredis.Redis(sentinel.url));
    await watcher.call("SENTINEL", "SET", "primary", "auth-pass", PASSWORD);
    return {
      ...first,
      sentinel,
      faults: {
        ...first.faults,
        replica: ({ relay }) => relay.divert(replica),
        full: ({ relay }) => relay.divert(full),
      },
    };
  },
};

/** One node has all slots, because further nodes count apart. */
export const REDIS_CLUSTER: Store = {
  name: "Redis Cluster",
  needs: ["redis"],
  without: ["lockedRows", "lockedTable", "replica", "full"],
  clients: {
    "ioredis": byClient((seat) =>
      io(new ioredis.Cluster([at(seat)], { redisOptions: loginOf(seat), natMap: () => at(seat) }))
    ),
    "node-redis": {
      isNightly: true,
      ...byClient((seat) =>
        connect(
          nodeRedis.createCluster({
            rootNodes: [{ socket: at(seat) }],
            defaults: loginOf(seat),
            nodeAddressMap: () => at(seat),
          }),
        )
      ),
    },
  },
  async start(stack, names) {
    const cluster = {
      "cluster-enabled": "yes",
      "cluster-port": `${await freePort()}`,
      "cluster-announce-ip": "127.0.0.1",
    };
    const node = await startOne(stack, names, { appendonly: "yes", ...cluster });
    await node.admin.call("CLUSTER", "ADDSLOTSRANGE", 0, 16_383);
    await eventually(() => node.admin.get("orders"));
    return node;
  },
};
