/**
 * Reaches a Redis server, and the other nodes if it belongs to a Redis Cluster.
 *
 * @module
 */

import { type Evaluate, evaluateThrough } from "./client.ts";
import { keyWitness } from "./key.ts";
import type { Connect } from "../connection/link.ts";
import type { OpenNode, RedisNode } from "./nodes.ts";
import { bareHost } from "../connection/tls.ts";

const REDIS_PORT = 6379;
/** A node's answer for a key of another node. The script has not run. An empty host means the same one. */
const MOVED = /^MOVED \d+ (.*):(\d+)$/u;
const MOST_REDIRECTIONS = 3;

/** Connects through the clients that `open` gives. */
export function throughNodes(open: OpenNode): Connect {
  return (url) => {
    const firstHost = bareHost(url.host) || "localhost";
    const nodes = new Map<string, RedisNode>();
    const owners = new Map<string, RedisNode>();
    let isClosed = false;
    const nodeAt = (host: string, port: number): RedisNode => {
      const node = nodes.get(`${host}:${port}`) ?? open(url, host, port);
      nodes.set(`${host}:${port}`, node);
      return node;
    };
    const first = nodeAt(firstHost, url.port ?? REDIS_PORT);
    const evaluate: Evaluate = async (script, key, values, signal) => {
      for (let redirections = 0;; redirections++) {
        const node = owners.get(key) ?? first;
        try {
          await node.ready;
          signal.throwIfAborted();
          return await evaluateThrough(node.client)(script, key, values, signal);
        } catch (error) {
          const [, host, port] = MOVED.exec(String(Object(error).message)) ?? [];
          if (port === undefined || isClosed || redirections === MOST_REDIRECTIONS) throw error;
          owners.set(key, nodeAt(host || firstHost, Number(port)));
        }
      }
    };
    return {
      witness: keyWitness(evaluate),
      ready: first.ready,
      isLost: () => [...nodes.values()].some((node) => node.isLost()),
      close(): Promise<unknown> {
        isClosed = true;
        return Promise.allSettled([...nodes.values()].map(async (node) => await node.close()));
      },
    };
  };
}
