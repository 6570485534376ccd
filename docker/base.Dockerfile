# The image's base: Node, Envoy for the sidecars that ask for it, nft for transparent proxies, and curl for the probes of Consul's Helm chart.
FROM envoyproxy/envoy:v1.40.0 AS envoy

FROM node:26.10.0-trixie-slim
RUN apt-get update && \
    apt-get install -y --no-install-recommends ca-certificates curl nftables && \
    rm -rf /var/lib/apt/lists/*
COPY --from=envoy /usr/local/bin/envoy /usr/local/bin/envoy
