#!/bin/sh
# The image's entrypoint. The words of `docker run` are those of `lictor`, or another program of the image. For an agent it adds the image's
# folders and what the environment says: the variables of Consul's image work as they do there.
# Consul's Helm chart also calls it as docker-entrypoint.sh and as consul-dataplane, and starts sidecars with only the dataplane's flags.
# It stays as process 1: Node reaps only the children that it started itself, so that what a script check leaves behind would be zombies; a
# shell that waits reaps them all.
set -u
lictor=/opt/lictor/bin/lictor

is_mounted() { grep -q " $1 " /proc/mounts; }
is_filled() { [ -n "$(ls -A "$1" 2>/dev/null)" ]; }
# address_from FLAG INTERFACE: the address in FLAG (`-bind=10.0.0.1`), or a template for the first IPv4 address of INTERFACE, which may be lo.
address_from() {
  if [ -n "$1" ]; then echo "${1#-*=}"; elif [ -n "$2" ]; then echo "{{ GetAllInterfaces | include \"name\" \"^$2\$\" | include \"type\" \"IPv4\" | attr \"address\" }}"; fi
}
# Whether the words are meant for consul-dataplane, which always needs the servers' addresses. No agent has such a flag.
is_dataplane() {
  [ "${0##*/}" != consul-dataplane ] || return 0
  case ${1:--} in -*) ;; *) return 1 ;; esac
  for word; do
    case $word in -addresses | -addresses=* | --addresses | --addresses=*) return 0 ;; esac
  done
  [ -n "${DP_CONSUL_ADDRESSES:-}" ]
}

if [ "${1:-}" = consul-dataplane ]; then
  shift
  set -- dataplane "$@"
elif is_dataplane "$@"; then
  set -- dataplane "$@"
fi
# This is the startup probe of a native sidecar. It runs every second within the sidecar's memory limit, so it does not start Node.
if [ "$*" = 'dataplane -check-proxy-health' ]; then
  exec curl --silent --show-error --fail --noproxy '*' "http://127.0.0.1:${DP_ENVOY_ADMIN_BIND_PORT:-19000}/ready"
fi

# Consul's image keeps its data in /consul/data: where that is mounted, it is used.
data_dir=${CONSUL_DATA_DIR:-/lictor/data}
[ -n "${CONSUL_DATA_DIR:-}" ] || ! is_mounted /consul/data || data_dir=/consul/data
config_dir=${CONSUL_CONFIG_DIR:-/consul/config}
local_config=${LICTOR_LOCAL_CONFIG:-${CONSUL_LOCAL_CONFIG:-}}

if [ $# -eq 0 ]; then
  # As Consul's image: a development server. Not over an agent that was configured, or has run here before.
  if [ -n "$local_config" ] || is_filled /lictor/config || is_filled "$config_dir" || is_filled "$data_dir"; then
    set -- agent
  else
    set -- agent -dev -client=0.0.0.0
  fi
fi

case $1 in
  -h | -help | --help | -v | -version | --version) set -- "$lictor" "$@" ;;
  agent | -*)
    [ "$1" != agent ] || shift
    client=$(address_from "${CONSUL_CLIENT:-}" "${CONSUL_CLIENT_INTERFACE:-}")
    bind=$(address_from "${CONSUL_BIND:-}" "${CONSUL_BIND_INTERFACE:-}")
    [ -z "$client" ] || set -- "-client=$client" "$@"
    [ -z "$bind" ] || set -- "-bind=$bind" "$@"
    if [ -n "$local_config" ]; then
      # In memory, even where the disk is read-only; as a flag every user of the machine could read it.
      (umask 077 && printf '%s' "$local_config" >/dev/shm/lictor-local.hcl) || exit 1
      set -- -config-file=/dev/shm/lictor-local.hcl "$@"
    fi
    # -dev keeps nothing. A flag that comes later wins.
    case " $* " in
      *' -dev '* | *' -dev=true '*) ;;
      *) set -- "-data-dir=$data_dir" "$@" ;;
    esac
    [ ! -d "$config_dir" ] || set -- "-config-dir=$config_dir" "$@"
    set -- "$lictor" agent -config-dir=/lictor/config "$@"
    ;;
  # Consul's chart says `consul agent` with all folders, and Consul's image adds nothing to that either.
  consul | lictor) ;;
  *)
    # A program of the image, such as `sh`, unless lictor has a command of that name. Node is started to decide only when there is such a program.
    if command -v "$1" >/dev/null && ! "$lictor" "$1" -help >/dev/null 2>&1; then exec "$@"; fi
    set -- "$lictor" "$@"
    ;;
esac
[ $$ -eq 1 ] || exec "$@"

# <&0: what runs in the background of a script would read from /dev/null.
"$@" <&0 &
child=$!
for name in HUP INT QUIT TERM USR1 USR2; do
  # shellcheck disable=SC2064
  trap "kill -$name $child 2>/dev/null" "$name"
done
# A signal ends `wait` early; the child's own end is what counts.
while :; do
  wait "$child"
  status=$?
  kill -0 "$child" 2>/dev/null || exit "$status"
done
