# `docker compose up` starts three servers, two clients and two demo services. See deploy/compose/README.md.
name: lictor
include: [deploy/compose/docker-compose.yml]
