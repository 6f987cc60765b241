/**
 * Reads pod output from kubelet's log directories. A log is read to the end even if kubelet has deleted it.
 *
 * @module
 */

const PACE = 250;

/** An event reported by a pod. See `sample.mjs`. */
export interface PodEvent {
  /** The time in ms, on the clock that all pods share. */
  readonly at: number;
  readonly pod: string;
  /** `fault` comes from the scene, which is about to kill the pod or cut it off. */
  readonly event:
    | "start"
    | "leads"
    | "follows"
    | "stall"
    | "mint"
    | "request"
    | "resigned"
    | "log"
    | "SIGTERM"
    | "fault";
  /** The time at which a sample, a stall, a request or the minting of a token began. It ended at `at`. */
  readonly since?: number;
  readonly token?: number;
  /** The reason of a resignation, a request's body, or the logged message. */
  readonly text?: string;
}

interface Log {
  readonly file: Deno.FsFile;
  readonly namespace: string;
  rest: string;
}

/** Follows the logs of all pods in the given directories until the process exits. */
export class PodLogs {
  readonly #folders: readonly string[];
  readonly #logs = new Map<string, Log>();
  readonly #events = new Map<string, PodEvent[]>();
  readonly #plain = new Map<string, string[]>();
  readonly #buffer = new Uint8Array(1 << 16);

  /** Starts polling the logs. */
  constructor(folders: readonly string[]) {
    this.#folders = folders;
    setInterval(() => this.read(), PACE);
  }

  /** Returns the events of the pods in a namespace, in chronological order. */
  of(namespace: string): PodEvent[] {
    this.read();
    return (this.#events.get(namespace) ?? []).sort((one, other) => one.at - other.at);
  }

  /** Returns the latest non-event lines of the pods in a namespace. */
  plain(namespace: string): readonly string[] {
    return (this.#plain.get(namespace) ?? []).slice(-20);
  }

  /** Adds an event that the pod cannot report itself. */
  add(namespace: string, event: PodEvent): void {
    kept(this.#events, namespace).push(event);
  }

  /** Reads new log output. */
  read(): void {
    for (const folder of this.#folders) {
      for (const pod of entries(folder)) {
        const [namespace = ""] = pod.split("_");
        for (const container of entries(`${folder}/${pod}`)) {
          for (const name of entries(`${folder}/${pod}/${container}`)) {
            this.#open(`${folder}/${pod}/${container}/${name}`, namespace);
          }
        }
      }
    }
    for (const log of this.#logs.values()) this.#readOn(log);
  }

  #open(path: string, namespace: string): void {
    if (this.#logs.has(path)) return;
    try {
      this.#logs.set(path, { file: Deno.openSync(path), namespace, rest: "" });
    } catch {
      // The file was just deleted.
    }
  }

  #readOn(log: Log): void {
    const decoder = new TextDecoder();
    for (let read = log.file.readSync(this.#buffer); read; read = log.file.readSync(this.#buffer)) {
      log.rest += decoder.decode(this.#buffer.subarray(0, read));
    }
    const lines = log.rest.split("\n");
    log.rest = lines.pop() ?? "";
    for (const line of lines) this.#take(log.namespace, line);
  }

  /** Parses a log line: timestamp, stream, tag and text. */
  #take(namespace: string, line: string): void {
    const text = /^\S+ \S+ \S+ (.*)$/s.exec(line)?.[1] ?? "";
    if (text.startsWith('{"at":') && text.endsWith("}")) kept(this.#events, namespace).push(JSON.parse(text));
    else kept(this.#plain, namespace).push(text);
  }
}

function kept<Value>(lists: Map<string, Value[]>, name: string): Value[] {
  const list = lists.get(name) ?? [];
  lists.set(name, list);
  return list;
}

function entries(folder: string): string[] {
  try {
    return [...Deno.readDirSync(folder)].map(({ name }) => name);
  } catch {
    return [];
  }
}
