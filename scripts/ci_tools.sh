#!/usr/bin/env bash
# Installs the programs that some tests skip without. They are optional, so nothing here may fail a run or take long.
# Without root or apt, the script does nothing.
set -uo pipefail
[ "$(id -u)" = 0 ] && command -v apt-get timeout >/dev/null || exit 0

# Ask no questions and start no daemons.
export DEBIAN_FRONTEND=noninteractive RUNLEVEL=1
updated=

want() { # PROGRAM PACKAGE
  command -v "$1" >/dev/null && return
  if [ -z "$updated" ]; then
    timeout 60 apt-get update -qq >/dev/null 2>&1 </dev/null
    updated=yes
  fi
  timeout 120 apt-get install -y -qq --no-install-recommends "$2" >/dev/null 2>&1 </dev/null
  command -v "$1" >/dev/null && echo "tools: installed $2" || echo "tools: $1 is missing, so its tests are skipped"
}

want haproxy haproxy
want promtool prometheus
want docker-compose docker-compose
want nft nftables
want ip iproute2
want containerd containerd
want runc runc
want /usr/lib/cni/bridge containernetworking-plugins
want buildah buildah
want chromium chromium
want redis-server redis-server
want etcd etcd-server
if ! command -v initdb >/dev/null; then
  want pg_ctlcluster postgresql
  # Debian keeps the server's programs off PATH.
  for program in /usr/lib/postgresql/*/bin/{initdb,postgres}; do
    [ -x "$program" ] && ln -sf "$program" /usr/local/bin/
  done
fi
# Debian has no Nomad.
if ! command -v nomad >/dev/null && command -v micromamba >/dev/null; then
  timeout 120 micromamba create -qy -p /opt/nomad-tool -c conda-forge nomad=1.11 >/dev/null 2>&1 </dev/null &&
    ln -sf /opt/nomad-tool/bin/nomad /usr/local/bin/ && echo "tools: installed nomad"
fi
exit 0
