#!/bin/sh
# Stops Lictor before its removal. An upgrade runs this too, with another argument than dpkg's `remove` and rpm's `0`.
set -eu
case $1 in remove | 0) ;; *) exit 0 ;; esac

if [ -d /run/systemd/system ]; then systemctl stop 'lictor-sidecar@*.service' lictor-node-proxy.service lictor.service; fi
if command -v systemctl >/dev/null; then systemctl --quiet disable lictor-sidecar@.service lictor-node-proxy.service lictor.service || true; fi
rm -rf /usr/lib/lictor/current /usr/lib/lictor/current.new /usr/lib/lictor/installed.*
