#!/usr/bin/env bash
# fetch-programs.sh [FOLDER]: puts the real Nomad, Vault, Traefik and Terraform, with which the guides are tested, SeaweedFS as a store
# that speaks S3, actionlint, Docker Compose, and Kubernetes with etcd, CoreDNS and Helm into FOLDER/bin and Terraform's Consul provider into FOLDER/plugins, and prints FOLDER.
# Without the argument it is node_modules/.cache/programs, where the tests look unless LICTOR_PROGRAMS names another folder. All come from
# conda-forge, by micromamba.
set -euo pipefail

# The pages in docs/guides name these versions, and their tests fail with others.
PACKAGES=(
  actionlint=1.7.12
  coredns=1.8.4
  docker-compose=5.5.1
  etcd=3.4.16
  kubernetes-client=1.34.3
  kubernetes-helm=4.2.0
  kubernetes-node=1.34.3
  kubernetes-server=1.34.3
  nomad=1.11.3
  seaweedfs=4.18
  terraform=1.15.5
  terraform-provider-consul=2.23.0
  traefik=3.7.1
  vault=2.0.1
)

cd "$(dirname "$0")/.."
folder=$(realpath -m "${1:-node_modules/.cache/programs}")

is_complete() {
  local package
  for package in "${PACKAGES[@]}"; do
    compgen -G "$folder/conda-meta/${package/=/-}-*.json" >/dev/null || return 1
  done
}

if ! is_complete; then
  if ! command -v micromamba >/dev/null; then
    echo "fetch-programs.sh needs micromamba. Install it, or put these into $folder yourself: ${PACKAGES[*]}" >&2
    exit 1
  fi
  # `create` would replace a folder that exists, with all that is in it.
  if [ -d "$folder/conda-meta" ]; then action=install; else action=create; fi
  micromamba "$action" --yes --quiet --prefix "$folder" --override-channels --channel conda-forge "${PACKAGES[@]/=/==}" >&2
fi
echo "$folder"
