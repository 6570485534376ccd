#!/bin/sh
# Creates the ACL tokens whose secrets secrets.sh has chosen, unless they exist. The container "tokens" runs it before the client agents start.
set -eu

# token NAME GRANT...
token() {
  name=$1
  shift
  if lictor acl token read -self -token-file "/lictor/secrets/$name.token" >/dev/null 2>&1; then return; fi
  lictor acl token create -description "$name" -secret "@/lictor/secrets/$name.token" "$@" >/dev/null
  echo "created the token $name"
}

# The first leader creates the management token shortly after its election.
attempts=60
until lictor acl token read -self >/dev/null; do
  attempts=$((attempts - 1))
  [ "$attempts" -gt 0 ] || exit 1
  sleep 1
done

dc=$LICTOR_DATACENTER
token server -node-identity "server-1:$dc" -node-identity "server-2:$dc" -node-identity "server-3:$dc"
token client-1 -node-identity "client-1:$dc"
token client-2 -node-identity "client-2:$dc"
token dns -templated-policy builtin/dns
token echo -service-identity echo
token caller -service-identity caller
