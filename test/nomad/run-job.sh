#!/usr/bin/env bash
# run-job.sh LICTOR ENVOY NODE: runs ingress.nomad.hcl, and prints the answer to a request through its gateway. It must be the first process
# of new namespaces for network, mounts and processes, so that nothing can leave them and everything ends with it.
set -euo pipefail
[ $$ -eq 1 ] || { echo "run-job.sh must be started by unshare -n -m -p -f" >&2; exit 1; }
here=$(cd "$(dirname "$0")" && pwd)

# wait_for COMMAND...: repeats the command until it succeeds. After two minutes it shows the logs and fails.
wait_for() {
  local deadline=$((SECONDS + 120))
  until "$@" >/dev/null 2>&1; do
    if [ $SECONDS -ge $deadline ]; then
      echo "gave up waiting for: $*" >&2
      tail -n 20 /run/*.log /run/nomad/alloc/*/alloc/logs/*.stderr.0 >&2
      exit 1
    fi
    sleep 0.3
  done
}
answers() { [[ "$(curl -s "$1")" == *"$2"* ]]; }
call_gateway() {
  local allocation
  allocation=$(nomad job allocs -t '{{range .}}{{if eq .TaskGroup "gateway"}}{{.ID}}{{end}}{{end}}' ingress)
  nsenter --net="/run/netns/$allocation" curl -sf -m 5 127.0.0.1:8080
}

for name in $(compgen -e | grep -iE '^(CONSUL|NOMAD|VAULT)_|_proxy$'); do unset "$name"; done
export PATH=/run/bin:$PATH CHECKPOINT_DISABLE=1
# Nomad must not change the cgroups of the machine.
umount -R /sys/fs/cgroup 2>/dev/null || true
mount -t sysfs sysfs /sys
mount -t tmpfs tmpfs /run
mount -t tmpfs tmpfs /var/lib
ip link add eth0 type veth peer name end0
ip addr add 10.77.0.1/24 dev eth0
for link in lo end0 eth0; do ip link set $link up; done

mkdir /run/bin /run/cni-plugins
ln -s "$1" /run/bin/consul
# Debian's plugins report no version, and Nomad places bridge jobs only where they do.
for plugin in bridge firewall host-local loopback portmap; do
  printf '#!/bin/sh\n[ -n "$CNI_COMMAND" ] && exec /usr/lib/cni/%s\necho "CNI %s plugin v1.1.1"\n' $plugin $plugin >/run/cni-plugins/$plugin
  chmod +x /run/cni-plugins/$plugin
done

consul agent -dev -bind 10.77.0.1 -hcl 'disable_update_check = true' >/run/lictor.log 2>&1 &
wait_for answers 127.0.0.1:8500/v1/connect/ca/roots RootCert
nomad agent -config "$here/agent.hcl" -data-dir /run/nomad >/run/nomad.log 2>&1 &
wait_for answers 127.0.0.1:4646/v1/nodes '"Status":"ready"'
nomad job run -detach -var "envoy=$2" -var "node=$3" "$here/ingress.nomad.hcl" >&2
wait_for call_gateway
call_gateway
