import { CONFIG_DIR } from './agent-config.ts';
import { type Cluster, type ClusterNode, isFirstServer } from './cluster.ts';

/** Returns the POSIX shell script that puts a node's folder in its place and starts the units. */
export function renderInstallScript(cluster: Cluster, node: ClusterNode): string {
  const { name, address } = node;
  const isServer = node.role === 'server';
  const start = isFirstServer(cluster, node)
    ? `# The unit has started only when the agent has joined another server, which may not be installed yet.
  systemctl start --no-block lictor lictor-node-proxy
  echo "${name} is starting. Its log: journalctl -u lictor"`
    : `echo "Waiting for ${name} to join. It needs the servers and its tokens. Its log: journalctl -u lictor"
  systemctl start lictor lictor-node-proxy
  echo "${name} has joined."`;
  return `#!/bin/sh
# Installs and starts ${name} on a machine that has Lictor's package. A later run replaces only the certificate, and reloads the agent.
#   install.sh                             on this machine, as root
#   install.sh [SSH_OPTION...] USER@HOST   through ssh, as root or as a user whose sudo needs no password
set -eu
folder=$(dirname "$0")

if [ $# -gt 0 ]; then
  tar -C "$folder" -cf - . | ssh "$@" 'set -e; copy=$(mktemp -d); trap "rm -rf \\"$copy\\"" EXIT; trap "exit 1" HUP INT PIPE TERM
    tar -C "$copy" -xmof -; if [ "$(id -u)" = 0 ]; then sh "$copy/install.sh"; else sudo -n sh "$copy/install.sh"; fi'
  exit
fi

fail() {
  echo "${name} was not installed: $1" >&2
  exit 1
}
differs() { [ -e "$2/$1" ] && [ "$(cat "$folder/$1")" != "$(cat "$2/$1")" ]; }

# put FILE FOLDER OWNER: an installed file stays, because it may have been edited or rotated on this machine.
put() {
  [ -e "$2/$1" ] || install -m 0600 -o "$3" -g "$3" "$folder/$1" "$2/$1"
  if differs "$1" "$2"; then echo "Kept $2/$1, which differs. To replace it, remove it and run this again."; fi
}

[ "$(id -u)" = 0 ] || fail "run this as root."
for user in lictor lictor-proxy; do
  id "$user" >/dev/null 2>&1 || fail "there is no user $user. Install Lictor's package first."
done
if command -v ip >/dev/null && [ -z "$(ip -o address show to ${address})" ]; then
  fail "this machine does not have the address ${address}."
fi
if differs node.txt /etc/lictor; then fail "/etc/lictor/node.txt names another node."; fi
for file in ca.pem${isServer ? ' key.pem' : ''}; do
  if differs "$file" ${CONFIG_DIR}; then fail "${CONFIG_DIR}/$file belongs to another node or cluster."; fi
done
if [ ! -e /etc/lictor/node.txt ] && systemctl is-active --quiet lictor; then
  fail "an agent with another configuration runs here."
fi

put node.txt /etc/lictor root
for file in agent.hcl ca.pem gossip.key agent.token dns.token${isServer ? ' key.pem' : ''}; do
  put "$file" ${CONFIG_DIR} lictor
done
${isServer ? `install -m 0600 -o lictor -g lictor "$folder/cert.pem" ${CONFIG_DIR}/cert.pem\n` : ''}put node-proxy.token /etc/lictor lictor-proxy
if ! grep -qs '^CONSUL_HTTP_TOKEN' /etc/lictor/node-proxy.env; then
  printf '\\nCONSUL_HTTP_TOKEN_FILE=/etc/lictor/node-proxy.token\\n' >>/etc/lictor/node-proxy.env
fi

lictor validate -quiet ${CONFIG_DIR}
systemctl enable --quiet lictor lictor-node-proxy
if systemctl is-active --quiet lictor; then
  systemctl reload lictor
  echo "${name} reloads its files."
else
  ${start}
fi
`;
}
