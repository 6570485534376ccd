# The one image: `lictor agent`, `lictor connect proxy`, and every other command. docker/build.sh gathers what is copied here.
# BASE: any glibc Linux with Node >= 24.17 on PATH and a POSIX shell; docker/base.Dockerfile and docker/base.sh make one that
# also has what Kubernetes needs.
ARG BASE=node:26.10.0-trixie-slim
FROM ${BASE}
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

COPY lictor /opt/lictor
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
