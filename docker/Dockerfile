# The one image: `lictor agent`, `lictor connect proxy`, and every other command. The build context is the root of the repository.
# BASE replaces the images from a registry: any glibc Linux with Node >= 24.17 on PATH and a POSIX shell, and with npm to build from the
# sources. Nothing is installed into it.
ARG BASE

FROM ${BASE:-envoyproxy/envoy:v1.40.0} AS envoy
ARG BASE
RUN mkdir /programs && if [ -z "$BASE" ]; then cp /usr/local/bin/envoy /programs; fi

# Envoy is for the sidecars that ask for it, nft for transparent proxies, and curl for the probes of Consul's Helm chart.
FROM ${BASE:-node:26.10.0-trixie-slim} AS base
ARG BASE
RUN if [ -z "$BASE" ]; then \
      apt-get update && apt-get install -y --no-install-recommends ca-certificates curl nftables && rm -rf /var/lib/apt/lists/*; \
    fi
COPY --from=envoy /programs /usr/local/bin

FROM base AS build
COPY . /src
# docker/build.sh passes a finished bundle instead of the sources. The last steps undo the line endings and the umask of the checkout, and
# delete the dependencies, which would take a long time to store as a layer.
RUN cd /src && mkdir -p /out/dist && \
    if [ ! -d packages/cli/dist/bundle ]; then HOME=/src/.home node scripts/prepare.mjs; fi && \
    cp -r packages/cli/bin packages/cli/package.json docker/entrypoint.sh docker/healthcheck.mjs LICENSE /out && \
    cp -r packages/cli/dist/bundle /out/dist && \
    cd /out && rm -rf dist/bundle/native/classic-level/prebuilds/darwin* dist/bundle/native/classic-level/prebuilds/win32* && \
    sed -i 's/\r$//' bin/lictor entrypoint.sh && chmod +x bin/lictor entrypoint.sh && chmod -R u=rwX,go=rX . && rm -rf /src

FROM base
ARG VERSION=unknown
LABEL org.opencontainers.image.title="Lictor" \
      org.opencontainers.image.description="A service mesh with its own control plane" \
      org.opencontainers.image.version="${VERSION}" \
      org.opencontainers.image.licenses="Apache-2.0"

# By number and by hand: useradd and adduser are not in every base.
RUN echo 'lictor:x:8500:8500::/lictor:/bin/sh' >> /etc/passwd && \
    echo 'lictor:x:8500:' >> /etc/group && \
    mkdir -p /lictor/data /lictor/config /consul/data /consul/config && \
    chown -R 8500:8500 /lictor /consul

COPY --from=build /out /opt/lictor
RUN ln -s /opt/lictor/bin/lictor /usr/local/bin/lictor && ln -s lictor /usr/local/bin/consul && \
    ln -sf /opt/lictor/entrypoint.sh /usr/local/bin/docker-entrypoint.sh && \
    ln -s /opt/lictor/entrypoint.sh /usr/local/bin/consul-dataplane && ln -s /opt/lictor/bin/lictor /bin/consul

USER 8500:8500
WORKDIR /lictor
VOLUME ["/lictor/data"]
# HTTP and HTTPS, gRPC, DNS; servers' calls; gossip in the datacenter and between datacenters.
EXPOSE 8500 8501 8502 8503 8600 8600/udp 8300 8301 8301/udp 8302 8302/udp
STOPSIGNAL SIGTERM
HEALTHCHECK --interval=5s --timeout=4s --start-period=30s --retries=3 CMD ["node", "/opt/lictor/healthcheck.mjs"]
ENTRYPOINT ["/opt/lictor/entrypoint.sh"]
# Without words the entrypoint decides: a development server, or the agent that was configured.
CMD []
