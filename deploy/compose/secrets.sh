#!/usr/bin/env bash
# Creates the gossip key, a CA, certificates for agents and the secrets of ACL tokens, and writes them to the volumes that the compose
# file mounts. No secret remains outside of these volumes, and the CA's key is deleted. Run it again to replace all but the tokens.
# Needs openssl and the image. Usage: secrets.sh
set -euo pipefail
cd "$(dirname "$0")"
project=${COMPOSE_PROJECT_NAME:-$(sed -n 's/^COMPOSE_PROJECT_NAME=//p' .env)}
image=${LICTOR_IMAGE:-lictor:dev}
datacenter=${LICTOR_DATACENTER:-dc1}
days=365
umask 077
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT

printf '{"encrypt": "%s"}\n' "$(openssl rand -base64 32)" >"$folder/gossip.json"
key() { openssl ecparam -name prime256v1 -genkey -noout -out "$1"; }
key "$folder/ca-key.pem"
openssl req -x509 -new -key "$folder/ca-key.pem" -sha256 -days "$days" -subj "/CN=Lictor agents of $project" \
  -addext 'basicConstraints=critical,CA:TRUE,pathlen:0' -addext 'keyUsage=critical,keyCertSign,cRLSign' -out "$folder/ca.pem"

# certificate ROLE NAME: creates a certificate for both TLS roles. verify_server_hostname requires the name server.DATACENTER.consul for servers.
certificate() {
  local role=$1 name=$2
  key "$folder/$role-key.pem"
  openssl req -new -key "$folder/$role-key.pem" -subj "/CN=$name" -out "$folder/$role.csr"
  openssl x509 -req -in "$folder/$role.csr" -CA "$folder/ca.pem" -CAkey "$folder/ca-key.pem" -CAcreateserial -sha256 -days "$days" \
    -extfile <(printf '%s\n' "subjectAltName=DNS:$name,DNS:localhost,IP:127.0.0.1" 'basicConstraints=critical,CA:FALSE' \
      'keyUsage=critical,digitalSignature' 'extendedKeyUsage=serverAuth,clientAuth') -out "$folder/$role.pem" 2>/dev/null
}
certificate server "server.$datacenter.consul"
certificate client "client.$datacenter.consul"

# in_volume NAME SCRIPT: runs as root in a container, because the image's user must own the volume.
in_volume() { docker run --rm -i --user 0 --network none --entrypoint sh -w /secrets -v "$project-$1-secrets:/secrets" "$image" -c "$2"; }

# The servers' volume has all tokens, for tokens.sh. Existing ones are kept, because they would stay valid in the servers' data.
holders=(server client-1 client-2 echo caller)
mkdir "${holders[@]/#/$folder/}"
in_volume server 'tar -c .' </dev/null | tar -C "$folder/server" -x
chmod -R u+w "$folder/server"
for name in management dns "${holders[@]}"; do
  file=$folder/server/$name.token
  [ -s "$file" ] || openssl rand -hex 16 | sed -E 's/(.{8})(.{4})(.{4})(.{4})/\1-\2-\3-\4-/' >"$file"
done
token() { cat "$folder/server/$1.token"; }

# agent NAME ROLE KEY TOKEN: the files of an agent. Besides its own token and that for DNS, it has TOKEN as acl.tokens.KEY.
agent() {
  cp "$folder"/{ca.pem,gossip.json} "$folder/$1/"
  cp "$folder/$2.pem" "$folder/$1/cert.pem"
  cp "$folder/$2-key.pem" "$folder/$1/key.pem"
  printf '{"acl": {"tokens": {"agent": "%s", "dns": "%s", "%s": "%s"}}}\n' "$(token "$1")" "$(token dns)" "$3" "$(token "$4")" >"$folder/$1/acl.json"
}
agent server server initial_management management
agent client-1 client config_file_service_registration echo
agent client-2 client config_file_service_registration caller
for service in echo caller; do token "$service" >"$folder/$service/service.token"; done

for name in "${holders[@]}"; do
  tar -C "$folder/$name" -c . | in_volume "$name" 'tar -x && chown -R 8500:8500 . && chmod 0500 . && chmod 0400 ./*'
  echo "filled the volume $project-$name-secrets"
done
