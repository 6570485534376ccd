#!/bin/sh
# Creates the ACL tokens whose secrets secrets.sh has chosen, unless they exist. The container "tokens" runs it before the client agents start.
set -eu

# persist COMMAND...: repeats it until it succeeds, because the servers may be electing a leader. Only the last failure is shown.
persist() {
  attempts=60
  until problem=$("$@" 2>&1 >/dev/null); do
    attempts=$((attempts - 1))
    [ "$attempts" -gt 0 ] || { echo "$problem" >&2; exit 1; }
    sleep 1
  done
}

# ensure NAME GRANT...: a creation that has failed may have taken effect, so each attempt looks first.
ensure() {
  name=$1
  shift
  if lictor acl token read -self -token-file "/lictor/secrets/$name.token" 2>/dev/null; then return; fi
  lictor acl token create -description "$name" -secret "@/lictor/secrets/$name.token" "$@" && echo "created the token $name" >&3
}
token() { persist ensure "$@" 3>&1; }

# The first leader creates the management token shortly after its election.
persist lictor acl token read -self

dc=$LICTOR_DATACENTER
token server -node-identity "server-1:$dc" -node-identity "server-2:$dc" -node-identity "server-3:$dc"
token client-1 -node-identity "client-1:$dc"
token client-2 -node-identity "client-2:$dc"
token dns -templated-policy builtin/dns
token echo -service-identity echo
token caller -service-identity caller
