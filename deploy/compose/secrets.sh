#!/usr/bin/env bash
# Replaces the agents' CA, keys and certificates. Tokens and the gossip key stay. Restart all containers afterwards.
# A new cluster does not need this script, because `docker compose up` generates the secrets.
set -euo pipefail
cd "$(dirname "$0")"
if docker compose version >/dev/null 2>&1; then compose=(docker compose); else compose=(docker-compose); fi
exec "${compose[@]}" run --rm -T secrets replace-ca
