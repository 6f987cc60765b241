/**
 * The key of a witness in Redis, and the scripts that use it.
 *
 * @module
 */

import { type Attachment, withAttach } from "../../host/seams.ts";
import type { Witness } from "../../host/witness.ts";
import { Calls } from "../connection/calls.ts";
import type { Evaluate } from "./client.ts";

const REDIS_NAMESPACE = "democracy:";

/**
 * An ACL or a provider may hide INFO. PERSIST changes nothing, but counts as a write, so a read-only replica refuses it,
 * and so does a primary that has lost its `min-replicas-to-write`. Clients know the code READONLY as a cue to reconnect.
 */
const ON_PRIMARY = `
local function info(section)
  local text = redis.pcall('INFO', section)
  return type(text) == 'string' and text or ''
end
local probe = redis.pcall('PERSIST', KEYS[1])
local refusal = type(probe) == 'table' and probe.err or ''
if refusal:find('READONLY') or info('replication'):find('role:slave') then
  return redis.error_reply('READONLY the Redis server is a replica; connect the witness to the primary, ' ..
    'because the answers of a replica can be out of date')
end
if refusal:find('NOREPLICAS') then return probe end
`;

const LUA = {
  read: `${ON_PRIMARY}return {redis.call('GET', KEYS[1]) or nil}`,
  // GET returns false for a missing key.
  swap: `${ON_PRIMARY}if redis.call('GET', KEYS[1]) ~= (ARGV[2] or false) then return {} end
redis.call('SET', KEYS[1], ARGV[1])
return {'stored'}`,
  settings: `${ON_PRIMARY}return {info('memory'), info('persistence')}`,
};

/** Returns the two calls of a witness, which run their scripts through `evaluate`. */
export function keyWitness(evaluate: Evaluate): Witness {
  const calls = new Calls("Redis");
  const run: Evaluate = (script, key, values, signal) =>
    calls.run(signal, () => evaluate(script, REDIS_NAMESPACE + key, values, signal));
  /** The members that have yet to hear of the server's settings. */
  const unadvised = new Map<string, Attachment>();
  const advise = (attachment: Attachment): void => {
    const { key, signal, warn } = attachment;
    unadvised.delete(key);
    run(LUA.settings, key, [], signal).then(
      (sections) => risksIn(sections.join("\n")).forEach((risk) => warn(risk)),
      () => signal.aborted || unadvised.set(key, attachment),
    );
  };
  const witness: Witness = {
    patient: true,
    adaptiveOutage: true,
    async read(key, signal) {
      const [text] = await run(LUA.read, key, [], signal);
      const attachment = unadvised.get(key);
      if (attachment !== undefined) advise(attachment);
      return text;
    },
    async swap(key, expected, next, signal) {
      // A client that resends a swap whose reply was lost gets `false`. The member then reads, and finds its own text.
      const reply = await run(LUA.swap, key, expected === undefined ? [next] : [next, expected], signal);
      return reply.length > 0;
    },
  };
  return withAttach(witness, (attachment) => {
    advise(attachment);
    return Promise.resolve();
  });
}

/** Returns a warning for each setting in the output of INFO that puts the record at risk. */
function risksIn(info: string): string[] {
  const field = (name: string): string | undefined => new RegExp(`^${name}:([\\w-]+)`, "mu").exec(info)?.[1];
  const policy = field("maxmemory_policy");
  const risks: string[] = [];
  // The volatile policies evict only keys that expire.
  if (policy?.startsWith("allkeys-") && field("maxmemory") !== "0") {
    risks.push(
      `Redis may evict the witness's record, because its maxmemory-policy is ${policy}. That leaves the cluster ` +
        `without a leader for up to one "outage". Set the policy to noeviction, or to a volatile one.`,
    );
  }
  if (field("aof_enabled") === "0") {
    risks.push(
      `Redis has no append-only file. A restart loses the witness's record, which leaves the cluster without a leader ` +
        `for up to one "outage", or brings back an older one from a snapshot, which can give two leaders. Set ` +
        `appendonly to yes, and appendfsync to always.`,
    );
  }
  return risks;
}
