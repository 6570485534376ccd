#!/usr/bin/env bash
# Builds the image out of packages/cli/dist/bundle. Usage: docker/build.sh [TAG]
#   BASE   the image to build on; without it, the official Node and Envoy images come from a registry
set -euo pipefail
root=$(cd "$(dirname "$0")/.." && pwd)
tag=${1:-lictor:dev}
cli=$root/packages/cli
# This installs and bundles only what is missing or outdated.
node "$root/scripts/prepare.mjs" >&2

version=$(sed -n 's/^  "version": "\(.*\)",$/\1/p' "$cli/package.json")
# Docker rejects the extended attributes that the tar of macOS would add.
COPYFILE_DISABLE=1 tar --no-xattrs --format=ustar -C "$root" -cf - LICENSE docker packages/cli/{bin,package.json,dist/bundle} |
  docker build --file docker/Dockerfile --build-arg "VERSION=$version" --build-arg "BASE=${BASE:-}" --tag "$tag" -
