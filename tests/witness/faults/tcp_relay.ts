/**
 * Stands for a store's name and the network on the way to it.
 *
 * @module
 */

import type { Buffer } from "node:buffer";
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";

interface Line {
  readonly near: Socket;
  readonly far: Socket;
  isCounted: boolean;
  isSpared?: boolean;
  /** What it holds back while it is silent. */
  backlog?: (() => void)[];
  isUnanswered?: boolean;
}

/** Forwards TCP on loopback. */
export class TcpRelay implements Disposable {
  /** How many connections it has ever accepted. */
  accepted = 0;
  /** How many pieces of data the clients have sent. Each round trip takes at least one. */
  sent = 0;
  #target: number | undefined;
  readonly #mark: string | undefined;
  readonly #lines = new Set<Line>();
  readonly #server = createServer({ allowHalfOpen: true, noDelay: true }, (near) => this.#accept(near));

  /** With a `mark`, a connection counts as open only once its client has sent that text. */
  constructor(target: number, mark?: string) {
    this.#target = target;
    this.#mark = mark;
  }

  /** Resolves to its port. */
  async listen(): Promise<number> {
    await once(this.#server.listen(0, "127.0.0.1"), "listening");
    return (this.#server.address() as AddressInfo).port;
  }

  /** The connections that neither side has closed. */
  open(): readonly Readonly<Line>[] {
    return [...this.#lines].filter(({ isCounted, far }) => isCounted && far.writable);
  }

  /** Leads new connections to another server, or hangs up on them. Returns the undoing. Open ones stay where they are. */
  divert(server?: { readonly port: number }): () => void {
    const former = this.#target;
    this.#target = server?.port;
    return () => void (this.#target = former);
  }

  /** Holds back all bytes on the open connections. A close reaches the server, but gets no reply. Returns the undoing. */
  silence(): () => void {
    const lines = [...this.#lines];
    for (const line of lines) line.backlog = [];
    return () => {
      for (const line of lines) {
        for (const action of line.backlog!) action();
        line.backlog = line.isUnanswered = undefined;
      }
    };
  }

  /** Exempts the open connections from `cut`. */
  spare(): void {
    for (const line of this.#lines) line.isSpared = true;
  }

  /** Breaks the open connections. */
  cut(): void {
    for (const { near, isSpared } of this.#lines) if (!isSpared) near.destroy();
  }

  [Symbol.dispose](): void {
    this.#server.close();
    for (const { near } of this.#lines) near.destroy();
  }

  #accept(near: Socket): void {
    this.accepted++;
    near.on("error", () => {});
    if (this.#target === undefined) return void near.destroy();
    const far = connect({ host: "127.0.0.1", port: this.#target, noDelay: true }).on("error", () => {});
    const line: Line = { near, far, isCounted: this.#mark === undefined };
    const pass = (action: () => void): unknown => line.backlog?.push(action) ?? action();
    this.#lines.add(line);
    near.on("data", (bytes: Buffer) => {
      this.sent++;
      line.isCounted ||= bytes.includes(this.#mark!);
      line.isUnanswered = line.backlog !== undefined;
      pass(() => far.write(bytes));
    });
    far.on("data", (bytes) => pass(() => near.write(bytes)));
    near.on("end", () => far.end());
    far.on("close", () => pass(() => near.end()));
    near.on("close", () => {
      far.destroy();
      this.#lines.delete(line);
    });
  }
}
