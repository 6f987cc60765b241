#!/usr/bin/env bash
# Installs the programs that some tests skip without. They are optional, so nothing here may fail a run or take long.
# Without root or apt, the script does nothing.
set -uo pipefail
[ "$(id -u)" = 0 ] && command -v apt-get timeout >/dev/null || exit 0

# Ask no questions and start no daemons.
export DEBIAN_FRONTEND=noninteractive RUNLEVEL=1

# Each program, and the package that has it.
declare -A debian=(
  [haproxy]=haproxy [promtool]=prometheus [docker-compose]=docker-compose [nft]=nftables [ip]=iproute2
  [containerd]=containerd [runc]=runc [/usr/lib/cni/bridge]=containernetworking-plugins [buildah]=buildah
  [chromium]=chromium [redis-server]=redis-server [etcd]=etcd-server [initdb]=postgresql
  [pgbouncer]=pgbouncer [mariadbd]=mariadb-server
)
# MariaDB installs itself as /usr/sbin/mysqld, so MySQL goes by a path that comes earlier.
declare -A conda=(
  [nomad]=nomad=1.11 [actionlint]=actionlint [mongod]=mongodb [minio]=minio-server [/usr/local/bin/mysqld]=mysql-server
)

missing() { # TABLE: prints the packages whose programs are not installed
  local -n table=$1
  for program in "${!table[@]}"; do command -v "$program" >/dev/null || echo "${table[$program]}"; done
}

quietly() { timeout 300 "$@" >/dev/null 2>&1 </dev/null; }
apt_install() { quietly apt-get install -y -qq --no-install-recommends "$@"; }

if [ -n "$(missing debian)" ]; then
  quietly apt-get update -qq
  # One package that a distribution lacks fails the joint install.
  apt_install $(missing debian) || for package in $(missing debian); do apt_install "$package"; done
  # Debian keeps the server's programs off PATH.
  for program in /usr/lib/postgresql/*/bin/{initdb,postgres}; do
    [ -x "$program" ] && ! command -v "${program##*/}" >/dev/null && ln -sf "$program" /usr/local/bin/
  done
fi

# The servers want different versions of the same libraries, so each has its own folder.
for program in "${!conda[@]}"; do
  command -v micromamba >/dev/null && ! command -v "$program" >/dev/null || continue
  prefix=/opt/democracy-tools/${program##*/}
  quietly micromamba create -qy -p "$prefix" --override-channels -c conda-forge "${conda[$program]}" &&
    ln -sf "$prefix/bin/${program##*/}" /usr/local/bin/
done

for package in $(missing debian) $(missing conda); do echo "tools: $package is missing, so its tests are skipped"; done
echo "tools: done after $SECONDS s"
