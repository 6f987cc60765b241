/**
 * Sends JSON-lines requests to a process's stdin and matches the replies.
 *
 * @module
 */

/** Reply timeout in ms. */
const ANSWER_TIME = 15_000;

/** A result or an error. */
export type Reply =
  | { readonly reply: number; readonly answer: unknown }
  | { readonly reply: number; readonly error: string };

interface Pending {
  resolve(answer: unknown): void;
  reject(error: Error): void;
}

/** Tracks the pending requests to one process. */
export class Conversation {
  readonly #name: string;
  readonly #say: (line: string) => void;
  readonly #pending = new Map<number, Pending>();
  #seq = 0;

  /** `say` writes one line to the process. */
  constructor(name: string, say: (line: string) => void) {
    this.#name = name;
    this.#say = say;
  }

  /** Sends a request. Rejects if it fails or times out, or if the process exits. */
  async ask(command: { readonly name: string }, patience = ANSWER_TIME): Promise<unknown> {
    const seq = ++this.#seq;
    const answer = new Promise<unknown>((resolve, reject) => this.#pending.set(seq, { resolve, reject }));
    const timer = setTimeout(() => {
      const error = new Error(`${this.#name} did not answer "${command.name}" within ${patience} ms`);
      this.#pending.get(seq)?.reject(error);
    }, patience);
    try {
      this.#say(JSON.stringify({ seq, ...command }));
      return await answer;
    } finally {
      clearTimeout(timer);
      this.#pending.delete(seq);
    }
  }

  /** Handles a reply. */
  hear(line: Reply): void {
    const pending = this.#pending.get(line.reply);
    if ("error" in line) pending?.reject(new Error(`${this.#name}: ${line.error}`));
    else pending?.resolve(line.answer);
  }

  /** Rejects all pending requests. */
  end(error: Error): void {
    for (const { reject } of this.#pending.values()) reject(error);
  }
}
