#!/usr/bin/env bash
# Builds the image's base without a registry, from what this machine has: the pinned Node of node_modules, a static busybox, and for Kubernetes
# nft, curl and the Envoy that LICTOR_ENVOY names, each with its libraries. Usage: docker/base.sh [TAG]
set -euo pipefail
root=$(cd "$(dirname "$0")/.." && pwd)
tag=${1:-lictor-base}
node=$(readlink -f "$root"/node_modules/.bin/node)
busybox=$(command -v busybox) || { echo "docker/base.sh needs busybox (Debian: busybox-static)" >&2; exit 1; }
if ldd "$busybox" >/dev/null 2>&1; then echo "docker/base.sh needs a static busybox (Debian: busybox-static)" >&2; exit 1; fi

programs=("$node")
for wanted in nft curl "${LICTOR_ENVOY:-envoy}"; do
  if found=$(PATH=$PATH:/usr/sbin command -v "$wanted"); then programs+=("$found"); else echo "docker/base.sh: $wanted is not installed, and is left out" >&2; fi
done

# The image is kept while it was made of the same files.
source=$({ cat "$0"; stat -L -c '%s' "$busybox" "${programs[@]}"; "$node" --version; } | cksum | cut -d' ' -f1)
if [ "$(docker image inspect --format '{{index .Config.Labels "lictor.source"}}' "$tag" 2>/dev/null)" = "$source" ]; then
  echo "$tag is current"
  exit
fi

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
chmod 755 "$folder"
mkdir -p "$folder"/{bin,etc,lib,root,tmp,usr/bin,usr/local/bin,var,proc,sys,dev}
chmod 1777 "$folder/tmp"
cp -L "${programs[@]}" "$folder/usr/local/bin/"
cp "$busybox" "$folder/bin/busybox"
for applet in $("$busybox" --list | grep -vx busybox); do ln -s busybox "$folder/bin/$applet"; done
ln -s /bin/env "$folder/usr/bin/env"

# The linker itself, what the programs name, what glibc loads by name to look up hosts and users, and what the build tools need.
libraries=$(for program in "${programs[@]}"; do ldd "$program"; done | grep -oE '/[^ ]+' | sort -u)
libc=$(dirname "$(echo "$libraries" | grep '/libc\.so')")
for library in $libraries "$libc"/libnss_{files,dns}.so.2 "$libc"/lib{resolv.so.2,rt.so.1,util.so.1}; do
  mkdir -p "$folder$(dirname "$library")"
  cp -L "$library" "$folder$library"
done
echo 'root:x:0:0:root:/root:/bin/sh' >"$folder/etc/passwd"
echo 'root:x:0:' >"$folder/etc/group"
echo 'hosts: files dns' >"$folder/etc/nsswitch.conf"

tar -C "$folder" -c . | docker import \
  --change 'ENV PATH=/usr/local/bin:/usr/bin:/bin' --change "LABEL lictor.source=$source" - "$tag" >/dev/null
echo "built $tag: node $("$node" --version)"
