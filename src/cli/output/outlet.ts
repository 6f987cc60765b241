/**
 * Writes to stdout or stderr, and keeps track of whether the text has arrived.
 *
 * @module
 */

import { fstatSync, writeFileSync } from "node:fs";
import process from "node:process";
import { unlessAborted } from "../../base/waits.ts";

type StreamName = "stdout" | "stderr";

/** `Deno.stdout` or `Deno.stderr`. */
interface DenoStream {
  write(bytes: Uint8Array): Promise<number>;
}

/** One of the process's output streams. A write never throws. */
export class Outlet {
  readonly #name: StreamName;
  readonly #failed = new AbortController();
  readonly #fail = (error: unknown): void => this.#failed.abort(error);
  #written: Promise<void> = Promise.resolve();

  constructor(name: StreamName) {
    this.#name = name;
  }

  /** Aborts with the error of the first write that fails. */
  get failed(): AbortSignal {
    return this.#failed.signal;
  }

  /** Resolves once the system has taken all text so far, or a write has failed. An earlier exit loses text. */
  written(): Promise<void> {
    // After a write has thrown, Deno's stream never calls back again.
    return unlessAborted(this.#written, this.failed).catch(ignore);
  }

  /** Writes the text. In Deno, this blocks the thread while a pipe is full. */
  write(text: string): void {
    this.#written = writeToStream(process[this.#name], text).catch(this.#fail);
  }

  /** As `write`, but a full pipe does not block Deno's thread. */
  writeInBackground(text: string): void {
    const stream: DenoStream | undefined = Object(globalThis).Deno?.[this.#name];
    if (stream === undefined || isIntercepted(process[this.#name])) return this.write(text);
    this.#written = this.#written.then(() => writeToDeno(stream, text)).catch(this.#fail);
  }
}

function writeToStream(stream: typeof process[StreamName], text: string): Promise<void> {
  return new Promise((resolve, reject) => {
    if (isPlainFile(stream)) return resolve(writeFileSync(stream.fd, text));
    const done = (error?: Error | null): void => {
      if (!error) return resolve();
      // The stream emits the error next, which would end the process.
      stream.off("error", ignore).on("error", ignore);
      reject(error);
    };
    const hasRoom = stream.write(text, done);
    // An intercepted `write` may never call back. If text is queued, an empty write behind it calls back instead.
    if (hasRoom !== false && stream.writableLength === 0) resolve();
    else if (isIntercepted(stream) && stream.writableLength > 0) {
      Object.getPrototypeOf(stream).write.call(stream, "", done);
    }
  });
}

/**
 * Whether to bypass the stream. If the disk fills up during a write to a file, Node's stream drops the rest and reports
 * success.
 */
function isPlainFile(stream: typeof process[StreamName]): boolean {
  return stream.fd !== undefined && !isIntercepted(stream) && fstatSync(stream.fd).isFile();
}

/** Whether the stream has a `write` of its own, as under PM2, in a test, or for Bun's pipes. It must get the text. */
function isIntercepted(stream: object): boolean {
  return Object.hasOwn(stream, "write");
}

async function writeToDeno(stream: DenoStream, text: string): Promise<void> {
  let rest = new TextEncoder().encode(text);
  while (rest.length > 0) rest = rest.subarray(await stream.write(rest));
}

function ignore(): void {}
