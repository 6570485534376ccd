#!/usr/bin/env bash
# nomad-host.sh COMMAND...: runs the command on what Nomad takes for a machine that can run bridge jobs. The script must be the first process of
# new namespaces for network, mounts and processes, so that nothing can leave them and everything ends with the command.
set -euo pipefail
[ $$ -eq 1 ] || { echo "nomad-host.sh must be started by unshare -n -m -p -f" >&2; exit 1; }

# Nomad must not change the cgroups of the real machine.
umount -R /sys/fs/cgroup 2>/dev/null || true
mount -t sysfs sysfs /sys
mount -t tmpfs tmpfs /run
mount -t tmpfs tmpfs /var/lib

# Nomad takes the interface of the default route. This one ends at the other half of the pair, which forwards nothing.
ip link add eth0 type veth peer name end0
ip addr add 10.77.0.1/24 dev eth0
for link in lo end0 eth0; do ip link set $link up; done
ip route add default via 10.77.0.254

# Debian's plugins report no version, and Nomad places bridge jobs only where they do.
export CNI_PATH=/run/cni-plugins
mkdir $CNI_PATH
for plugin in bridge firewall host-local loopback portmap; do
  printf '#!/bin/sh\n[ -n "$CNI_COMMAND" ] && exec /usr/lib/cni/%s\necho "CNI %s plugin v1.1.1"\n' $plugin $plugin >$CNI_PATH/$plugin
  chmod +x $CNI_PATH/$plugin
done

exec "$@"
