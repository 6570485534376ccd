#!/bin/sh
# Runs after an installation or an upgrade. It starts and restarts nothing, because servers that restart together lose their quorum.
set -eu
lib=/usr/lib/lictor

# create_user NAME HOME
create_user() {
  getent group "$1" >/dev/null || groupadd --system "$1"
  getent passwd "$1" >/dev/null || useradd --system --gid "$1" --home-dir "$2" --no-create-home --shell /usr/sbin/nologin "$1"
}

# create_folder PATH OWNER GROUP MODE: a folder that exists keeps the permissions that the operator has given it.
create_folder() {
  [ -e "$1" ] || install -d -o "$2" -g "$3" -m "$4" "$1"
}

# is_in_use FOLDER: the pattern is not an argument, or grep could find its own command line.
is_in_use() {
  echo "$1/" | grep -qsF -f - /proc/[0-9]*/cmdline
}

create_user lictor /var/lib/lictor
create_user lictor-proxy /nonexistent
create_folder /var/lib/lictor lictor lictor 0750
create_folder /etc/lictor.d root lictor 0750
create_folder /etc/lictor root root 0755
create_folder /etc/lictor/proxy-tokens root lictor-proxy 0750
[ -e /etc/lictor/node-proxy.env ] || install -m 0600 /dev/null /etc/lictor/node-proxy.env

# A process loads code, worker threads and the web UI long after its start, and an upgrade replaces the package's files. So processes run
# from hard links to those files, in a folder that the package manager does not know. One rename makes the new folder the current one.
previous=$(readlink "$lib/current" || true)
installed=$(mktemp -d "$lib/installed.XXXXXX")
cp -alT "$lib/package" "$installed"
ln -sfn "$installed" "$lib/current.new"
mv -T "$lib/current.new" "$lib/current"

# The previous folder stays in any case, because a command may be starting from it.
for folder in "$lib"/installed.*; do
  [ "$folder" = "$installed" ] || [ "$folder" = "$previous" ] || is_in_use "$(readlink -f "$folder")" || rm -rf "$folder"
done

if [ -d /run/systemd/system ]; then systemctl daemon-reload || true; fi
if [ -n "$previous" ]; then
  echo "Running processes of Lictor keep their version. Restart the agents, servers one at a time, and reload the proxies."
fi
