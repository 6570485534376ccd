import { CONFIG_DIR, SERVICE_TOKEN_DIR } from './agent-config.ts';
import { type Cluster, type ClusterNode, isFirstServer } from './cluster.ts';
import { SERVICES } from './grants.ts';

/**
 * The file in a node's folder with the SHA-256 of each file that `init` has replaced. The script overwrites only these versions, so neither
 * an old copy of the folder nor another cluster's folder can undo a rotation.
 */
export const REPLACED_FILE = 'replaced.txt';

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
# Installs and starts ${name} on a machine that has Lictor's package. A later run installs what has changed, and reloads the agent.
# Do not edit this script, because \`lictor init\` writes it again.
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
# These take a FILE of this folder, and the PATH where it is installed.
differs() { [ -e "$2" ] && [ "$(cat "$folder/$1")" != "$(cat "$2")" ]; }
is_outdated() { differs "$1" "$2" && grep -qs "^$(sha256sum <"$2" | cut -d ' ' -f 1) " "$folder/${REPLACED_FILE}"; }
is_foreign() { differs "$1" "$2" && ! is_outdated "$1" "$2"; }

# overwrite FILE PATH OWNER [GROUP MODE]: the rename keeps a running program from reading half a file.
overwrite() {
  install -m "\${5:-0600}" -o "$3" -g "\${4:-$3}" "$folder/$1" "$2.new"
  mv -f "$2.new" "$2"
}

# put takes the same arguments, but keeps a file that was edited or rotated on this machine.
put() {
  if is_foreign "$1" "$2"; then
    echo "Kept $2, which differs. To replace it, remove it and run this again."
  elif [ ! -e "$2" ] || differs "$1" "$2"; then
    overwrite "$@"
  fi
}

[ "$(id -u)" = 0 ] || fail "run this as root."
for user in lictor lictor-proxy; do
  id "$user" >/dev/null 2>&1 || fail "there is no user $user. Install Lictor's package first."
done
if command -v ip >/dev/null && [ -z "$(ip -o address show to ${address})" ]; then
  fail "this machine does not have the address ${address}."
fi
if differs node.txt /etc/lictor/node.txt; then fail "/etc/lictor/node.txt names another node."; fi
for file in ca.pem${isServer ? ' key.pem' : ''}; do
  if is_foreign "$file" "${CONFIG_DIR}/$file"; then fail "${CONFIG_DIR}/$file belongs to another node or cluster, or is newer than this folder."; fi
done
if [ ! -e /etc/lictor/node.txt ] && systemctl is-active --quiet lictor; then
  fail "an agent with another configuration runs here."
fi

put node.txt /etc/lictor/node.txt root
if is_outdated node-proxy.token /etc/lictor/node-proxy.token && systemctl is-active --quiet lictor-node-proxy; then
  # The node proxy reads its own token only when it starts. A reload hands its listeners over to a new process.
  overwrite node-proxy.token /etc/lictor/node-proxy.token lictor-proxy
  systemctl reload lictor-node-proxy
fi
put node-proxy.token /etc/lictor/node-proxy.token lictor-proxy
if ! grep -qs '^CONSUL_HTTP_TOKEN' /etc/lictor/node-proxy.env; then
  printf '\\nCONSUL_HTTP_TOKEN_FILE=/etc/lictor/node-proxy.token\\n' >>/etc/lictor/node-proxy.env
fi
for file in agent.hcl ca.pem gossip.key agent.token dns.token${isServer ? ' key.pem' : ''}; do
  put "$file" "${CONFIG_DIR}/$file" lictor
done
${isServer ? `overwrite cert.pem ${CONFIG_DIR}/cert.pem lictor\n` : ''}
# Definitions are validated before they are installed, because an invalid one would keep the agent from starting.
if [ -d "$folder/${SERVICES}" ]; then set -- "$folder/${SERVICES}"; fi
lictor validate -quiet ${CONFIG_DIR} "$@"
for file in "$folder"/${SERVICES}/*.token; do
  [ -e "\${file%.token}.hcl" ] || continue
  service=$(basename "$file" .token)
  install -d -m 0755 ${SERVICE_TOKEN_DIR}
  put "${SERVICES}/$service.token" "${SERVICE_TOKEN_DIR}/$service.token" lictor lictor-proxy 0440
  link=/etc/lictor/proxy-tokens/$service.token
  if [ -f "$link" ] && [ ! -h "$link" ]; then echo "Replacing $link. Its token stays valid until you delete it."; fi
  ln -sf "${SERVICE_TOKEN_DIR}/$service.token" "$link"
  overwrite "${SERVICES}/$service.hcl" "${CONFIG_DIR}/service-$service.hcl" lictor
done

systemctl enable --quiet lictor lictor-node-proxy
if systemctl is-active --quiet lictor; then
  systemctl reload lictor
  echo "${name} reloads its files."
else
  ${start}
fi
`;
}
