apiVersion: v2
name: lictor
description: A service mesh with Consul's API. Pods join it by an annotation.
type: application
version: 0.4.0
appVersion: 0.4.0
# Native sidecars and the match conditions of webhooks are on by default since 1.29, and the preStop action `sleep` since 1.30.
kubeVersion: ">=1.30.0-0"
keywords: [service-mesh, consul]
