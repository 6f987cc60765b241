/**
 * A real Kubernetes control plane on loopback: etcd and kube-apiserver with RBAC and TLS. There are no kubelets or
 * controllers, so no pods start and tests must write EndpointSlices themselves.
 *
 * When run as a program, it obtains missing binaries, then starts and stops the control plane as a smoke test.
 *
 * @module
 */

import { cpSync, rmSync } from "node:fs";
import { connect } from "node:net";
import { type Binaries, ensureBinaries } from "./binaries.ts";
import { AdminClient } from "./admin_client.ts";
import { type Certificates, makeCertificates } from "./certificates.ts";
import { Daemon } from "./daemon.ts";
import { apiServerFlags, etcdFlags } from "./server_flags.ts";

const START_TIMEOUT = 120_000;

/** A running control plane. */
export class ControlPlane {
  /** A client with full access. */
  readonly admin: AdminClient;
  readonly port: number;
  readonly certificates: Certificates;
  readonly #folder: string;
  readonly #binaries: Binaries;
  readonly #etcdPort: number;
  readonly #startEtcd: () => Daemon;
  #etcd: Daemon;
  #flags: readonly string[] = [];
  #apiserver: Daemon | undefined;

  private constructor(folder: string, binaries: Binaries, ports: readonly number[], certificates: Certificates) {
    this.#folder = folder;
    this.#binaries = binaries;
    this.#etcdPort = ports[0] ?? 0;
    this.port = ports[2] ?? 0;
    this.certificates = certificates;
    this.admin = new AdminClient(this.port, certificates);
    const peer = `http://127.0.0.1:${ports[1] ?? 0}`;
    this.#startEtcd = () => new Daemon(folder, "etcd", [binaries.etcd, ...etcdFlags(folder, this.#store, peer)]);
    this.#etcd = this.#startEtcd();
  }

  /**
   * Starts etcd and kube-apiserver on free ports and waits until they respond. Throws with their log on failure. The API
   * server also gets `flags`.
   */
  static async start(binaries: Binaries, flags: readonly string[] = []): Promise<ControlPlane> {
    const folder = await Deno.makeTempDir({ prefix: "democracy_control_plane_" });
    const plane = new ControlPlane(folder, binaries, freePorts(3), await makeCertificates(folder));
    plane.#flags = flags;
    try {
      await plane.startApiServer();
      return plane;
    } catch (error) {
      await plane.stop();
      throw error;
    }
  }

  get url(): string {
    return `https://127.0.0.1:${this.port}`;
  }

  /** Starts or restarts the API server and waits until it responds. */
  async startApiServer(): Promise<void> {
    await this.#etcd.until("it answers", () => answers(this.#etcdPort), START_TIMEOUT);
    this.#apiserver = new Daemon(this.#folder, "kube-apiserver", [
      this.#binaries.apiserver,
      ...apiServerFlags({
        etcd: this.#store,
        port: this.port,
        folder: this.#folder,
        services: "10.96.0.0/16,fd00:96::/112",
        certificates: this.certificates,
      }),
      "--bind-address=127.0.0.1",
      "--advertise-address=10.96.0.1",
      // Otherwise the API server writes to the store every 10 s to maintain its own Endpoints.
      "--endpoint-reconciler-type=none",
      // Disable its identity Lease too, so that every write comes from the code under test.
      "--feature-gates=APIServerIdentity=false",
      "--authorization-mode=RBAC",
      ...this.#flags,
    ]);
    await this.#apiserver.until("it is ready", () => this.admin.isReady(), START_TIMEOUT);
  }

  /** Kills the API server to simulate a crash. etcd keeps running. */
  async stopApiServer(): Promise<void> {
    await this.#apiserver?.kill();
    this.#apiserver = undefined;
  }

  /** Copies etcd's data, and returns a function that restores it. Both restart the servers. */
  async backUp(): Promise<() => Promise<void>> {
    const copy = async (from: string, to: string): Promise<void> => {
      await this.stopApiServer();
      await this.#etcd.kill();
      rmSync(`${this.#folder}/${to}`, { recursive: true, force: true });
      cpSync(`${this.#folder}/${from}`, `${this.#folder}/${to}`, { recursive: true });
      this.#etcd = this.#startEtcd();
      await this.startApiServer();
    };
    await copy("etcd", "backup");
    return () => copy("backup", "etcd");
  }

  /** Compacts etcd, so that a watch from an older version gets a 410. */
  async compact(): Promise<void> {
    const call = async (path: string, body: object): Promise<string> => {
      const response = await fetch(`${this.#store}/v3/${path}`, {
        method: "POST",
        body: JSON.stringify(body),
      });
      const text = await response.text();
      if (!response.ok) throw new Error(`etcd refuses ${path}: ${text}`);
      return text;
    };
    const { header } = JSON.parse(await call("kv/range", { key: btoa("/") }));
    await call("kv/compaction", { revision: header.revision, physical: true });
  }

  /** Stops both servers and deletes their data. */
  async stop(): Promise<void> {
    await this.#apiserver?.kill();
    await this.#etcd.kill();
    await Deno.remove(this.#folder, { recursive: true });
  }

  get #store(): string {
    return `http://127.0.0.1:${this.#etcdPort}`;
  }
}

function freePorts(count: number): number[] {
  const listeners = Array.from({ length: count }, () => Deno.listen({ hostname: "127.0.0.1", port: 0 }));
  const ports = listeners.map(({ addr }) => (addr as Deno.NetAddr).port);
  for (const listener of listeners) listener.close();
  return ports;
}

function answers(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ port, host: "127.0.0.1" });
    const settle = (answer: boolean): void => {
      socket.destroy();
      resolve(answer);
    };
    socket.on("connect", () => settle(true));
    socket.on("error", () => settle(false));
  });
}

async function main(): Promise<void> {
  const binaries = await ensureBinaries(console.log);
  console.log(`etcd: ${binaries.etcd}\nkube-apiserver: ${binaries.apiserver}`);
  const plane = await ControlPlane.start(binaries);
  try {
    console.log(`kube-apiserver ${await plane.admin.version()} answers at ${plane.url}`);
  } finally {
    await plane.stop();
  }
}

if (import.meta.main) await main();
