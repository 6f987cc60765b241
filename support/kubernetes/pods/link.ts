/**
 * The network between some pods and the API server.
 *
 * @module
 */

import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { sleep } from "../../harness/waiting.ts";

/** In each direction, in ms. Without it, writes would hardly ever conflict. */
const DELAY = 5;

/** A TCP relay on loopback. */
export class Link {
  /** The number of connections so far. */
  accepted = 0;
  readonly #server = createServer({ noDelay: true }, (socket) => this.#accept(socket));
  readonly #sockets = new Set<Socket>();
  #target: number | undefined;

  /** Opens a link to the port `target`. */
  static async open(target: number): Promise<Link> {
    const link = new Link();
    link.divert(target);
    await once(link.#server.listen(0, "127.0.0.1"), "listening");
    return link;
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port;
  }

  /** Closes all connections. New ones go to `target`, or are closed too. */
  divert(target: number | undefined): void {
    this.#target = target;
    for (const socket of this.#sockets) socket.destroy();
  }

  /** Lets nothing pass for `ms`. */
  async cut(ms: number): Promise<void> {
    const target = this.#target;
    this.divert(undefined);
    await sleep(ms);
    this.divert(target);
  }

  #accept(near: Socket): void {
    this.accepted++;
    if (this.#target === undefined) return void near.destroy();
    const far = connect({ host: "127.0.0.1", port: this.#target, noDelay: true });
    for (const [from, to] of [[near, far], [far, near]] as const) {
      this.#sockets.add(from);
      from.on("data", (chunk) => setTimeout(() => to.write(chunk), DELAY));
      from.on("error", () => {});
      from.on("close", () => {
        this.#sockets.delete(from);
        setTimeout(() => to.end(), DELAY);
      });
    }
  }
}
