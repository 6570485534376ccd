# Three servers and two nodes with a client agent and a service each. The service caller reaches echo through their sidecars. See README.md.
# For docker-compose 1.29 and later. LICTOR_SUBNET is the first three bytes of the network's addresses.

x-container: &container
  image: ${LICTOR_IMAGE:-lictor:dev}
  # The service "secrets" pulls or builds the image for all others.
  pull_policy: never
  restart: unless-stopped
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  # Stopping takes a moment: a client agent leaves the cluster, and a sidecar waits for open streams.
  stop_grace_period: 20s
  healthcheck: &patience { interval: 5s, timeout: 30s, retries: 12, start_period: 120s }
  depends_on: { secrets: { condition: service_completed_successfully } }

x-stateless: &stateless
  <<: *container
  # The image declares this path as a volume, so each container would otherwise leave an anonymous volume behind.
  volumes: [&no-data "no-data:/lictor/data:ro"]
  healthcheck: { disable: true }

x-setup: &setup
  <<: *stateless
  restart: "no"
  user: "0"
  cap_add: [CHOWN, DAC_OVERRIDE]
  entrypoint: [node, /compose/setup.mjs]
  environment: &setup-environment
    LICTOR_SUBNET: ${LICTOR_SUBNET:-10.85.0}
    LICTOR_DATACENTER: ${LICTOR_DATACENTER:-}
  volumes:
    - *no-data
    - .:/compose:ro
    - operator:/operator
    - apps:/volumes/apps
    - sockets:/volumes/sockets
    - server-1-secrets:/volumes/server-1
    - server-2-secrets:/volumes/server-2
    - server-3-secrets:/volumes/server-3
    - client-1-secrets:/volumes/client-1
    - client-2-secrets:/volumes/client-2
    - echo-secrets:/services/echo
    - caller-secrets:/services/caller

x-server: &server
  <<: *container
  command: &agent-command [agent, -config-dir=/lictor/secrets]
  environment:
    # Commands that are run in a server's container use the management token. Requests to its API do not.
    CONSUL_HTTP_TOKEN_FILE: /lictor/secrets/management.token
    LICTOR_LOCAL_CONFIG: 'server_rejoin_age_max = "${LICTOR_REJOIN_AGE_MAX:-168h}"'

# The containers of a node share a network namespace, as processes of one machine do. This container owns it, so that the agent can restart.
x-node: &node
  <<: *stateless
  entrypoint: [sleep, infinity]
  stop_signal: SIGKILL

x-client: &client
  <<: *container
  command: *agent-command
  depends_on: { tokens: { condition: service_completed_successfully } }

x-sidecar: &sidecar
  <<: *container
  environment: { CONSUL_HTTP_TOKEN_FILE: /lictor/secrets/service.token }
  healthcheck: { <<: *patience, test: [CMD, node, /opt/lictor/healthcheck.mjs, "http://127.0.0.1:19000/ready"] }

x-app: &app
  <<: *stateless
  volumes: [*no-data, &apps "apps:/apps:ro"]

services:
  secrets:
    <<: *setup
    build: { context: ../.., dockerfile: docker/Dockerfile }
    pull_policy: if_not_present
    command: [secrets]
    network_mode: none
    depends_on: []

  server-1:
    <<: *server
    hostname: server-1
    networks: { mesh: { ipv4_address: "${LICTOR_SUBNET:-10.85.0}.11" } }
    volumes: [&sockets "sockets:/sockets", "server-1-secrets:/lictor/secrets:ro", "server-1:/lictor/data"]
  server-2:
    <<: *server
    hostname: server-2
    networks: { mesh: { ipv4_address: "${LICTOR_SUBNET:-10.85.0}.12" } }
    volumes: [*sockets, "server-2-secrets:/lictor/secrets:ro", "server-2:/lictor/data"]
  server-3:
    <<: *server
    hostname: server-3
    networks: { mesh: { ipv4_address: "${LICTOR_SUBNET:-10.85.0}.13" } }
    volumes: [*sockets, "server-3-secrets:/lictor/secrets:ro", "server-3:/lictor/data"]

  tokens:
    <<: *setup
    command: [tokens]
    networks: [mesh]
    environment:
      <<: *setup-environment
      # Each SERVICE_NAME variable has the options of `lictor init service` for that service.
      SERVICE_echo: -node client-1 -port 9090
      SERVICE_caller: -node client-2 -upstream echo:9191
    depends_on: { server-1: &healthy { condition: service_healthy }, server-2: *healthy, server-3: *healthy }

  node-1:
    <<: *node
    hostname: client-1
    networks: { mesh: { ipv4_address: "${LICTOR_SUBNET:-10.85.0}.21" } }
  client-1:
    <<: *client
    network_mode: service:node-1
    volumes: ["client-1-secrets:/lictor/secrets:ro", "client-1:/lictor/data"]
  echo:
    <<: *app
    network_mode: service:node-1
    entrypoint: [node, /apps/echo.mjs]
  echo-sidecar:
    <<: *sidecar
    network_mode: service:node-1
    command: [connect, proxy, -sidecar-for=echo, "-admin-addr=127.0.0.1:19000", -drain-timeout=10s]
    volumes: [*no-data, "echo-secrets:/lictor/secrets:ro"]
    depends_on: { client-1: { condition: service_healthy } }

  node-2:
    <<: *node
    hostname: client-2
    networks: { mesh: { ipv4_address: "${LICTOR_SUBNET:-10.85.0}.22" } }
  client-2:
    <<: *client
    network_mode: service:node-2
    volumes: ["client-2-secrets:/lictor/secrets:ro", "client-2:/lictor/data"]
  caller-sidecar:
    <<: *sidecar
    network_mode: service:node-2
    command: [connect, proxy, -sidecar-for=caller, "-admin-addr=127.0.0.1:19000", -drain-timeout=10s]
    volumes: [*no-data, "caller-secrets:/lictor/secrets:ro"]
    depends_on: { client-2: { condition: service_healthy }, echo-sidecar: { condition: service_healthy } }
  caller:
    <<: *app
    network_mode: service:node-2
    entrypoint: [node, /apps/caller.mjs]
    # The check is a call through the mesh, so `up --wait` returns when calls flow.
    healthcheck: { <<: *patience, test: [CMD, node, /opt/lictor/healthcheck.mjs, "http://127.0.0.1:9191/health"] }
    depends_on: { caller-sidecar: { condition: service_healthy } }

  # This service starts last, so that the address which it prints follows the agents' startup logs.
  ui:
    <<: *app
    entrypoint: [node, /apps/ui.mjs]
    environment: { LICTOR_HTTP_PORT: "${LICTOR_HTTP_PORT:-8500}" }
    ports: ["127.0.0.1:${LICTOR_HTTP_PORT:-8500}:8500"]
    networks: [ui]
    volumes: [*no-data, *apps, *sockets]
    healthcheck: *patience
    depends_on: [caller]

networks:
  mesh:
    name: ${COMPOSE_PROJECT_NAME}
    ipam:
      config: [{ subnet: "${LICTOR_SUBNET:-10.85.0}.0/24" }]
  ui:

volumes:
  server-1:
  server-2:
  server-3:
  client-1:
  client-2:
  no-data:
  apps:
  sockets:
  # Each agent and sidecar mounts only its own secrets.
  server-1-secrets:
  server-2-secrets:
  server-3-secrets:
  client-1-secrets: { name: "${COMPOSE_PROJECT_NAME}-client-1-secrets" }
  client-2-secrets: { name: "${COMPOSE_PROJECT_NAME}-client-2-secrets" }
  echo-secrets: { name: "${COMPOSE_PROJECT_NAME}-echo-secrets" }
  caller-secrets: { name: "${COMPOSE_PROJECT_NAME}-caller-secrets" }
  # The directory of `lictor init`, with the key of the CA. Under this name, setup.mjs finds the tokens of a cluster from an earlier version.
  operator: { name: "${COMPOSE_PROJECT_NAME}-server-secrets" }
