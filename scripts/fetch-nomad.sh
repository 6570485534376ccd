#!/usr/bin/env bash
# fetch-nomad.sh [FOLDER]: puts the real Nomad, whose jobs the tests run, at FOLDER/bin/nomad and prints its path. FOLDER is
# node_modules/.cache/nomad without the argument. It comes from conda-forge, by micromamba. The tests look for it on the PATH.
set -euo pipefail

VERSION=${NOMAD_VERSION:-1.11.3}

cd "$(dirname "$0")/.."
folder=$(realpath -m "${1:-node_modules/.cache/nomad}")

if [[ "$(CHECKPOINT_DISABLE=1 "$folder/bin/nomad" version 2>/dev/null)" != *"v$VERSION"* ]]; then
  if ! command -v micromamba >/dev/null; then
    echo "fetch-nomad.sh needs micromamba. Install it, or put Nomad $VERSION on the PATH yourself." >&2
    exit 1
  fi
  micromamba create --yes --quiet --prefix "$folder" --channel conda-forge "nomad=$VERSION" >&2
fi
echo "$folder/bin/nomad"
