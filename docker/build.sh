#!/usr/bin/env bash
# Builds the image out of packages/cli/dist/bundle. Usage: docker/build.sh [TAG]
#   BASE   the image to build on; without it one is built by docker/base.Dockerfile, which needs a registry
set -euo pipefail
root=$(cd "$(dirname "$0")/.." && pwd)
tag=${1:-lictor:dev}
cli=$root/packages/cli
# This installs and bundles only what is missing or outdated.
node "$root/scripts/prepare.mjs" >&2

context=$(mktemp -d)
trap 'rm -rf "$context"' EXIT
mkdir -p "$context/lictor/dist"
cp -r "$cli/bin" "$cli/package.json" "$context/lictor/"
cp -r "$cli/dist/bundle" "$context/lictor/dist/"
# Addons of other systems.
rm -rf "$context"/lictor/dist/bundle/native/classic-level/prebuilds/{darwin,win32}*
cp "$root"/docker/{entrypoint.sh,healthcheck.mjs} "$context/lictor/"
cp "$root/docker/Dockerfile" "$context/"
cp "$root/LICENSE" "$context/lictor/"
# The container's user must read these files, whatever the umask of the build was.
chmod -R u=rwX,go=rX "$context/lictor"
version=$(sed -n 's/^  "version": "\(.*\)",$/\1/p' "$cli/package.json")
base=${BASE:-$(docker build --quiet - <"$root/docker/base.Dockerfile")}
docker build --build-arg "VERSION=$version" --build-arg "BASE=$base" --tag "$tag" "$context"
