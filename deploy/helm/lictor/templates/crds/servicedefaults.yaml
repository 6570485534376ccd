{{- /* Generated from the schemas: LICTOR_REWRITE=1 npm test -- definitions */ -}}
{{- if .Values.connectInject.crds.install }}
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: servicedefaults.consul.hashicorp.com
  labels:
    {{- include "lictor.labels" . | nindent 4 }}
spec:
  group: consul.hashicorp.com
  scope: Namespaced
  names:
    kind: ServiceDefaults
    plural: servicedefaults
    singular: servicedefaults
    shortNames:
      - service-defaults
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - name: Synced
          type: string
          jsonPath: .status.conditions[?(@.type=="Synced")].status
        - name: Last Synced
          type: date
          jsonPath: .status.lastSyncedTime
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
        - name: Message
          type: string
          jsonPath: .status.conditions[?(@.type=="Synced")].message
          priority: 1
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              properties:
                protocol: { type: string }
                mode: { type: string }
                transparentProxy:
                  type: object
                  properties:
                    outboundListenerPort: { type: integer }
                    dialedDirectly: { type: boolean }
                mutualTLSMode: { type: string }
                meshGateway:
                  type: object
                  properties:
                    mode: { type: string }
                expose:
                  type: object
                  properties:
                    checks: { type: boolean }
                    paths:
                      type: array
                      items:
                        type: object
                        properties:
                          listenerPort: { type: integer }
                          path: { type: string }
                          localPathPort: { type: integer }
                          protocol: { type: string }
                externalSNI: { type: string }
                upstreamConfig:
                  type: object
                  properties:
                    overrides:
                      type: array
                      items:
                        type: object
                        properties:
                          name: { type: string }
                          peer: { type: string }
                          envoyListenerJSON: { type: string }
                          envoyClusterJSON: { type: string }
                          protocol: { type: string }
                          connectTimeoutMs: { type: integer }
                          limits:
                            type: object
                            properties:
                              maxConnections: { type: integer }
                              maxPendingRequests: { type: integer }
                              maxConcurrentRequests: { type: integer }
                          passiveHealthCheck:
                            type: object
                            properties:
                              interval: { type: string }
                              maxFailures: { type: integer }
                              enforcingConsecutive5xx: { type: integer }
                              maxEjectionPercent: { type: integer }
                              baseEjectionTime: { type: string }
                              consecutive5xx: { type: integer }
                              consecutiveGatewayFailure: { type: integer }
                              enforcingConsecutiveGatewayFailure: { type: integer }
                          meshGateway:
                            type: object
                            properties:
                              mode: { type: string }
                          balanceOutboundConnections: { type: string }
                          namespace: { type: string }
                          partition: { type: string }
                    defaults:
                      type: object
                      properties:
                        name: { type: string }
                        peer: { type: string }
                        envoyListenerJSON: { type: string }
                        envoyClusterJSON: { type: string }
                        protocol: { type: string }
                        connectTimeoutMs: { type: integer }
                        limits:
                          type: object
                          properties:
                            maxConnections: { type: integer }
                            maxPendingRequests: { type: integer }
                            maxConcurrentRequests: { type: integer }
                        passiveHealthCheck:
                          type: object
                          properties:
                            interval: { type: string }
                            maxFailures: { type: integer }
                            enforcingConsecutive5xx: { type: integer }
                            maxEjectionPercent: { type: integer }
                            baseEjectionTime: { type: string }
                            consecutive5xx: { type: integer }
                            consecutiveGatewayFailure: { type: integer }
                            enforcingConsecutiveGatewayFailure: { type: integer }
                        meshGateway:
                          type: object
                          properties:
                            mode: { type: string }
                        balanceOutboundConnections: { type: string }
                        namespace: { type: string }
                        partition: { type: string }
                destination:
                  type: object
                  properties:
                    addresses:
                      type: array
                      items: { type: string }
                    port: { type: integer }
                maxInboundConnections: { type: integer }
                localConnectTimeoutMs: { type: integer }
                localRequestTimeoutMs: { type: integer }
                balanceInboundConnections: { type: string }
                rateLimits:
                  type: object
                  properties:
                    instanceLevel:
                      type: object
                      properties:
                        requestsPerSecond: { type: integer }
                        requestsMaxBurst: { type: integer }
                        routes:
                          type: array
                          items:
                            type: object
                            properties:
                              pathExact: { type: string }
                              pathPrefix: { type: string }
                              pathRegex: { type: string }
                              requestsPerSecond: { type: integer }
                              requestsMaxBurst: { type: integer }
                envoyExtensions:
                  type: array
                  items:
                    type: object
                    properties:
                      name: { type: string }
                      required: { type: boolean }
                      arguments: { type: object, x-kubernetes-preserve-unknown-fields: true }
                      consulVersion: { type: string }
                      envoyVersion: { type: string }
            status:
              type: object
              properties:
                conditions:
                  type: array
                  items:
                    type: object
                    properties:
                      type: { type: string }
                      status: { type: string }
                      reason: { type: string }
                      message: { type: string }
                      lastTransitionTime: { type: string }
                lastSyncedTime: { type: string }
                observedGeneration: { type: integer }
{{- end }}
