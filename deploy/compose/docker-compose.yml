# Three servers and two nodes with a client agent and a service each. The service caller reaches echo through their sidecars. See README.md.
# For docker-compose 1.29 and Compose v2. LICTOR_SUBNET is the first three bytes of the network's addresses.

x-agent: &agent
  image: ${LICTOR_IMAGE:-lictor:dev}
  restart: unless-stopped
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  # Stopping takes a moment: a client agent leaves the cluster, and a sidecar waits for open streams.
  stop_grace_period: 20s

# Commands that are run in a server's container use the management token. Requests to its API do not.
x-server: &server
  <<: *agent
  environment:
    <<: &management { CONSUL_HTTP_TOKEN_FILE: /lictor/secrets/management.token }
    LICTOR_LOCAL_CONFIG: 'server_rejoin_age_max = "${LICTOR_REJOIN_AGE_MAX:-168h}"'

x-sidecar: &sidecar
  <<: *agent
  environment: { CONSUL_HTTP_TOKEN_FILE: /lictor/secrets/service.token }

# The containers of a node share a network namespace, as processes of one machine do. This container owns it, so that the agent can restart.
x-node: &node
  image: ${LICTOR_IMAGE:-lictor:dev}
  entrypoint: ["sleep", "infinity"]
  stop_signal: SIGKILL
  restart: unless-stopped
  read_only: true
  cap_drop: [ALL]
  healthcheck: { disable: true }

x-app: &app
  image: ${LICTOR_IMAGE:-lictor:dev}
  restart: unless-stopped
  read_only: true
  cap_drop: [ALL]
  healthcheck: { disable: true }

services:
  server-1:
    <<: *server
    hostname: server-1
    # The only API that is reachable from outside of its node, on the host's port 8500.
    command: ["agent", "-config-dir=/lictor/config/server", "-config-dir=/lictor/secrets", "-client=0.0.0.0"]
    ports: ["127.0.0.1:${LICTOR_HTTP_PORT:-8500}:8500"]
    networks: { mesh: { ipv4_address: "${LICTOR_SUBNET:-10.85.0}.11" } }
    volumes: [&config "./config:/lictor/config:ro", &server-secrets "server-secrets:/lictor/secrets:ro", "server-1:/lictor/data"]
  server-2:
    <<: *server
    hostname: server-2
    command: &server-command ["agent", "-config-dir=/lictor/config/server", "-config-dir=/lictor/secrets"]
    networks: { mesh: { ipv4_address: "${LICTOR_SUBNET:-10.85.0}.12" } }
    volumes: [*config, *server-secrets, "server-2:/lictor/data"]
  server-3:
    <<: *server
    hostname: server-3
    command: *server-command
    networks: { mesh: { ipv4_address: "${LICTOR_SUBNET:-10.85.0}.13" } }
    volumes: [*config, *server-secrets, "server-3:/lictor/data"]
  tokens:
    <<: *app
    restart: "no"
    network_mode: "service:server-1"
    entrypoint: ["sh", "/tokens.sh"]
    environment: { <<: *management, LICTOR_DATACENTER: "${LICTOR_DATACENTER:-dc1}" }
    volumes: ["./tokens.sh:/tokens.sh:ro", *server-secrets]
    depends_on: [server-1, server-2, server-3]

  node-1:
    <<: *node
    hostname: client-1
    networks: { mesh: { ipv4_address: "${LICTOR_SUBNET:-10.85.0}.21" } }
  client-1:
    <<: *agent
    network_mode: "service:node-1"
    command: ["agent", "-config-dir=/lictor/config/node-1", "-config-dir=/lictor/secrets"]
    volumes: [*config, "client-1-secrets:/lictor/secrets:ro", "client-1:/lictor/data"]
    depends_on: { tokens: { condition: service_completed_successfully } }
  echo:
    <<: *app
    network_mode: "service:node-1"
    entrypoint: ["node", "/apps/echo.mjs"]
    volumes: [&apps "./apps:/apps:ro"]
  echo-sidecar:
    <<: *sidecar
    network_mode: "service:node-1"
    command: ["connect", "proxy", "-sidecar-for=echo", "-drain-timeout=10s"]
    volumes: ["echo-secrets:/lictor/secrets:ro"]
    healthcheck: { test: ["CMD", "node", "/opt/lictor/healthcheck.mjs", "127.0.0.1:21000"], interval: 5s }
    depends_on: { client-1: { condition: service_healthy } }

  node-2:
    <<: *node
    hostname: client-2
    networks: { mesh: { ipv4_address: "${LICTOR_SUBNET:-10.85.0}.22" } }
  client-2:
    <<: *agent
    network_mode: "service:node-2"
    command: ["agent", "-config-dir=/lictor/config/node-2", "-config-dir=/lictor/secrets"]
    volumes: [*config, "client-2-secrets:/lictor/secrets:ro", "client-2:/lictor/data"]
    depends_on: { tokens: { condition: service_completed_successfully } }
  caller:
    <<: *app
    network_mode: "service:node-2"
    entrypoint: ["node", "/apps/caller.mjs"]
    volumes: [*apps]
  caller-sidecar:
    <<: *sidecar
    network_mode: "service:node-2"
    command: ["connect", "proxy", "-sidecar-for=caller", "-drain-timeout=10s"]
    volumes: ["caller-secrets:/lictor/secrets:ro"]
    healthcheck: { test: ["CMD", "node", "/opt/lictor/healthcheck.mjs", "127.0.0.1:9191"], interval: 5s }
    depends_on: { client-2: { condition: service_healthy } }

networks:
  mesh:
    name: ${COMPOSE_PROJECT_NAME}
    ipam:
      config: [{ subnet: "${LICTOR_SUBNET:-10.85.0}.0/24" }]

volumes:
  server-1:
  server-2:
  server-3:
  client-1:
  client-2:
  # secrets.sh fills these volumes, so that this folder contains no secrets. Client agents and sidecars mount only their own.
  server-secrets: { external: true, name: "${COMPOSE_PROJECT_NAME}-server-secrets" }
  client-1-secrets: { external: true, name: "${COMPOSE_PROJECT_NAME}-client-1-secrets" }
  client-2-secrets: { external: true, name: "${COMPOSE_PROJECT_NAME}-client-2-secrets" }
  echo-secrets: { external: true, name: "${COMPOSE_PROJECT_NAME}-echo-secrets" }
  caller-secrets: { external: true, name: "${COMPOSE_PROJECT_NAME}-caller-secrets" }
