/**
 * Opens a `MongoClient` from a URL.
 *
 * @module
 */

import { type Attachment, attachOf, withAttach } from "../../host/seams.ts";
import type { Witness } from "../../host/witness.ts";
import type { TableOptions } from "../connection/table_options.ts";
import { type Connect, CONNECTING_TIME, type Emitter, ignore, type Link } from "../connection/link.ts";
import type { StoreUrl } from "../connection/store_url.ts";
import { Usage } from "../connection/usage.ts";
import type { MongodbClient } from "./client.ts";
import { collectionWitness, COMMAND_TIME } from "./collection.ts";
import { checkDatabaseName } from "./names.ts";

/** The exports of the package `mongodb`. */
export interface MongodbDriver {
  readonly MongoClient: new (url: string) => MongodbClient & Emitter & {
    connect(): Promise<unknown>;
    close(): Promise<unknown>;
  };
}

/**
 * How long a client without a member stays open after a call, in ms. The driver's sockets and timers keep the process
 * alive, and it has no option against that. A member does so anyway.
 */
const LINGERING_TIME = 500;

/**
 * Connects through the package `mongodb`. `StoreConnection` asks for a new link whenever a call is slow, as those in a
 * burst are. Links therefore share a client for as long as it answers, or its successors would swamp the server.
 */
export function throughMongodb(driver: MongodbDriver): Connect {
  const latest = new WeakMap<StoreUrl, SharedClient>();
  return (url, options) => {
    const former = latest.get(url);
    const client = former?.isAnswering() ? former : new SharedClient(driver, url, options);
    latest.set(url, client);
    return client.link();
  };
}

/** A client that closes with its last link. */
class SharedClient {
  readonly #client: InstanceType<MongodbDriver["MongoClient"]>;
  readonly #ready: Promise<unknown>;
  readonly #witness: Witness;
  readonly #members = new WeakSet<Attachment>();
  readonly #usage: Usage = new Usage(LINGERING_TIME, () => {
    if (this.#usage.members.size === 0) this.#close().catch(ignore);
  });
  #links = 0;
  #isLost = false;
  #lastAnswer = performance.now();

  constructor({ MongoClient }: MongodbDriver, url: StoreUrl, { schema, table }: TableOptions) {
    this.#client = new MongoClient(connectionStringOf(url));
    this.#client.on("error", ignore);
    const database = this.#client.db(schema);
    checkDatabaseName("database", database.databaseName);
    this.#witness = collectionWitness(database, table);
    this.#ready = this.#client.connect();
    this.#ready.catch(() => this.#isLost = true);
  }

  isAnswering(): boolean {
    return !this.#isLost && performance.now() - this.#lastAnswer < COMMAND_TIME;
  }

  link(): Link {
    this.#links++;
    const witness: Witness = {
      read: (key, signal) => this.#call(signal, () => this.#witness.read(key, signal)),
      swap: (key, expected, next, signal) => this.#call(signal, () => this.#witness.swap(key, expected, next, signal)),
    };
    return {
      witness: withAttach(witness, (member) => this.#attach(member)),
      ready: this.#ready,
      isLost: () => this.#isLost,
      close: () => --this.#links === 0 ? this.#close() : undefined,
    };
  }

  async #attach(member: Attachment): Promise<void> {
    if (this.#members.has(member)) return;
    this.#members.add(member);
    await attachOf(this.#witness)?.(this.#usage.join(member));
  }

  async #call<Value>(signal: AbortSignal, call: () => Promise<Value>): Promise<Value> {
    const value = await this.#usage.during(signal, call);
    this.#lastAnswer = performance.now();
    return value;
  }

  async #close(): Promise<void> {
    this.#isLost = true;
    // A client that is still reading files or DNS records goes on to connect after it has been closed.
    await Promise.allSettled([this.#client.close(), this.#ready]);
    await this.#client.close();
  }
}

/** Returns the URL as the driver wants it, with time limits in place of its 30 s and its endless wait for a reply. */
export function connectionStringOf({ scheme, user, password, host, port, database, parameters }: StoreUrl): string {
  const encode = encodeURIComponent;
  const login = user === "" && password === "" ? "" : `${encode(user)}${password && `:${encode(password)}`}@`;
  const hosts = (host || "localhost").split(",").map((each) => each.includes("/") ? encode(each) : each).join(",");
  const given = Object.keys(parameters).map((name) => name.toLowerCase());
  const limits = Object.entries({
    serverSelectionTimeoutMS: CONNECTING_TIME,
    connectTimeoutMS: CONNECTING_TIME,
    socketTimeoutMS: 2 * COMMAND_TIME,
  }).filter(([name]) => !given.includes(name.toLowerCase()));
  const query = [...Object.entries(parameters), ...limits].map(([name, value]) => `${name}=${encode(value)}`);
  return `${scheme}://${login}${hosts}${port === undefined ? "" : `:${port}`}/${encode(database)}?${query.join("&")}`;
}
