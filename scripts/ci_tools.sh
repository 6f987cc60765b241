#!/usr/bin/env bash
# Installs the programs that tests need: ci_tools.sh all | PROGRAM...
# Exits with 1 if one is still missing. Installing takes root, apt and micromamba. Only Linux requires the programs.
set -uo pipefail
[ "$(uname)" = Linux ] || exit 0

# Ask no questions and start no daemons.
export DEBIAN_FRONTEND=noninteractive RUNLEVEL=1

# Each program or file, and the package that has it.
declare -A debian=(
  [haproxy]=haproxy [promtool]=prometheus [docker-compose]=docker-compose [nft]=nftables [ip]=iproute2
  [containerd]=containerd [runc]=runc [/usr/lib/cni/bridge]=containernetworking-plugins [buildah]=buildah
  [chromium]=chromium [redis-server]=redis-server [etcd]=etcd-server [initdb]=postgresql
  [pgbouncer]=pgbouncer [mariadbd]=mariadb-server [rsync]=rsync [systemd-analyze]=systemd [openssl]=openssl
  [sysctl]=procps [wine]=wine [python3]=python3 [busybox]=busybox [wrk]=wrk
  [g++]=g++ [make]=make [/usr/include/postgresql/libpq-fe.h]=libpq-dev
  # Without it, a program fails to start whenever the kernel happens to put its heap at an address that Wine needs.
  [/usr/lib/wine/wine64-preloader]=wine64-preloader
)
# MariaDB installs itself as /usr/sbin/mysqld, so MySQL goes by a path that comes earlier.
declare -A conda=(
  [nomad]=nomad=1.11.3 [actionlint]=actionlint=1.7.12 [mongod]=mongodb=8.3.7 [minio]=minio-server=2025.01.20
  [/usr/local/bin/mysqld]=mysql-server=9.6.0 [kubectl]=kubernetes-client=1.34 [go]=go=1.27
)

wanted=("$@")
[[ " $* " != *" all "* ]] || wanted=("${!debian[@]}" "${!conda[@]}")

is_present() { command -v "$1" >/dev/null || [[ $1 == /* && -e $1 ]]; }
missing() { for program in "${wanted[@]}"; do is_present "$program" || echo "$program"; done; }

quietly() { # COMMAND...: shows the end of its output only if it fails
  local output
  output=$(timeout 600 "$@" 2>&1 </dev/null) || { tail -n 5 <<<"$output"; return 1; }
}
apt_install() { quietly apt-get install -y -qq --no-install-recommends "$@"; }

install_missing() {
  packages=$(for program in $(missing); do echo "${debian[$program]:-}"; done)
  if [ -n "$packages" ]; then
    quietly apt-get update -qq
    # One package that a distribution lacks fails the joint install.
    apt_install $packages || for package in $packages; do apt_install "$package"; done
    # Debian keeps the server's programs off PATH.
    for program in /usr/lib/postgresql/*/bin/{initdb,postgres}; do
      [ -x "$program" ] && ! command -v "${program##*/}" >/dev/null && ln -sf "$program" /usr/local/bin/
    done
  fi

  # The servers want different versions of the same libraries, so each has its own folder.
  for program in $(missing); do
    [ -n "${conda[$program]:-}" ] || continue
    prefix=/opt/democracy-tools/${program##*/}
    quietly micromamba create -qy -p "$prefix" --override-channels -c conda-forge "${conda[$program]}" &&
      ln -sf "$prefix/bin/${program##*/}" /usr/local/bin/
  done
}

[ "$(id -u)" != 0 ] || install_missing

for program in $(missing); do
  echo "tools: $program is missing; install the package ${debian[$program]:-${conda[$program]:-that has it}}"
done
echo "tools: done after $SECONDS s"
[ -z "$(missing)" ]
