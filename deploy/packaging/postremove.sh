#!/bin/sh
# Even a purge deletes only what is empty, because Raft's data and the keys may be the last copy. The users stay as the owners of these files.
set -eu
case $1 in remove | purge | 0) ;; *) exit 0 ;; esac

if [ -d /run/systemd/system ]; then systemctl daemon-reload || true; fi
if [ "$1" != remove ]; then
  [ -s /etc/lictor/node-proxy.env ] || rm -f /etc/lictor/node-proxy.env
  rmdir /etc/lictor/proxy-tokens /etc/lictor /etc/lictor.d /var/lib/lictor 2>/dev/null || true
  for folder in /etc/lictor /etc/lictor.d /var/lib/lictor; do
    if [ -e "$folder" ]; then echo "$folder is kept, because it may hold data or keys. Delete it when you no longer need them."; fi
  done
fi
