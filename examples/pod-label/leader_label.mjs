import { X509Certificate } from "node:crypto";
import { readFile } from "node:fs/promises";
import { request } from "node:https";
import { env } from "node:process";
import { text } from "node:stream/consumers";
import { checkServerIdentity } from "node:tls";

const FOLDER = env.SERVICE_ACCOUNT ?? "/var/run/secrets/kubernetes.io/serviceaccount";
const PODS = `/api/v1/namespaces/${env.POD_NAMESPACE}/pods`;
const LEADER = "labelSelector=election%3Dleader";
const SERVER = {
  host: env.KUBERNETES_SERVICE_HOST,
  port: env.KUBERNETES_SERVICE_PORT,
  // Node 22.23 does not find an IPv6 address in a certificate by itself.
  checkServerIdentity: (host, cert) =>
    host.includes(":") && new X509Certificate(cert.raw).checkIP(host) ? undefined : checkServerIdentity(host, cert),
};

async function call(path, { body, ...init }) {
  const [token, ca] = await Promise.all(["token", "ca.crt"].map((name) => readFile(`${FOLDER}/${name}`, "utf8")));
  const headers = { authorization: `Bearer ${token.trim()}`, "content-type": "application/merge-patch+json" };
  const options = { ...SERVER, ...init, path, ca, headers };
  const answer = await new Promise((resolve, reject) => request(options, resolve).on("error", reject).end(body));
  const json = await text(answer);
  if (answer.statusCode !== 200) throw new Error(`The API server answered ${answer.statusCode}: ${json}`);
  return JSON.parse(json);
}

const label = (pod, election) =>
  call(`${PODS}/${pod}`, { method: "PATCH", body: JSON.stringify({ metadata: { labels: { election } } }) });

/** Keeps the label on this pod, and off all others, while this member leads. Runs until the member closes. */
export function labelLeader(democracy) {
  return democracy.whileLeading(async ({ signal }) => {
    const { items } = await call(`${PODS}?${LEADER}`, { signal });
    const others = items.map(({ metadata }) => metadata.name).filter((name) => name !== env.POD_NAME);
    for (const pod of others) await label(pod, null);
    if (!signal.aborted) await label(env.POD_NAME, "leader");
    if (!signal.aborted) await new Promise((resolve) => signal.addEventListener("abort", resolve));
    await label(env.POD_NAME, null);
  });
}
