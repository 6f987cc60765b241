/**
 * Common flags for etcd and kube-apiserver in tests.
 *
 * @module
 */

import type { Certificates } from "./certificates.ts";

/** Returns etcd flags for the given data folder, client URL and peer URL. */
export function etcdFlags(folder: string, client: string, peer: string): readonly string[] {
  return [
    `--data-dir=${folder}/etcd`,
    `--listen-client-urls=${client}`,
    `--advertise-client-urls=${client}`,
    `--listen-peer-urls=${peer}`,
    `--initial-advertise-peer-urls=${peer}`,
    `--initial-cluster=default=${peer}`,
  ];
}

/** Settings of an API server. */
export interface ApiServerOptions {
  /** The etcd URL. */
  readonly etcd: string;
  readonly port: number;
  /** The directory for its files. */
  readonly folder: string;
  /** The Service IP ranges. */
  readonly services: string;
  readonly certificates: Certificates;
}

/** Returns flags for an API server with TLS and service account tokens. */
export function apiServerFlags({ etcd, port, folder, services, certificates }: ApiServerOptions): readonly string[] {
  const { ca, serverCertificate, serverKey, tokenKey } = certificates;
  return [
    `--etcd-servers=${etcd}`,
    `--secure-port=${port}`,
    `--tls-cert-file=${serverCertificate}`,
    `--tls-private-key-file=${serverKey}`,
    `--client-ca-file=${ca}`,
    "--service-account-issuer=https://kubernetes.default.svc",
    `--service-account-key-file=${tokenKey}`,
    `--service-account-signing-key-file=${tokenKey}`,
    `--service-cluster-ip-range=${services}`,
    "--shutdown-delay-duration=0s",
    `--cert-dir=${folder}`,
  ];
}
