{{- /* Generated from the schemas: LICTOR_REWRITE=1 npm test -- definitions */ -}}
{{- if .Values.connectInject.crds.install }}
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: ingressgateways.consul.hashicorp.com
  labels:
    {{- include "lictor.labels" . | nindent 4 }}
spec:
  group: consul.hashicorp.com
  scope: Namespaced
  names:
    kind: IngressGateway
    plural: ingressgateways
    singular: ingressgateway
    shortNames:
      - ingress-gateway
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
                tls:
                  type: object
                  properties:
                    enabled: { type: boolean }
                    sds:
                      type: object
                      properties:
                        clusterName: { type: string }
                        certResource: { type: string }
                    tlsMinVersion: { type: string }
                    tlsMaxVersion: { type: string }
                    cipherSuites:
                      type: array
                      items: { type: string }
                listeners:
                  type: array
                  items:
                    type: object
                    properties:
                      port: { type: integer }
                      protocol: { type: string }
                      tls:
                        type: object
                        properties:
                          enabled: { type: boolean }
                          sds:
                            type: object
                            properties:
                              clusterName: { type: string }
                              certResource: { type: string }
                          tlsMinVersion: { type: string }
                          tlsMaxVersion: { type: string }
                          cipherSuites:
                            type: array
                            items: { type: string }
                      services:
                        type: array
                        items:
                          type: object
                          properties:
                            name: { type: string }
                            hosts:
                              type: array
                              items: { type: string }
                            tls:
                              type: object
                              properties:
                                sds:
                                  type: object
                                  properties:
                                    clusterName: { type: string }
                                    certResource: { type: string }
                            requestHeaders:
                              type: object
                              properties:
                                add:
                                  type: object
                                  additionalProperties: { type: string }
                                set:
                                  type: object
                                  additionalProperties: { type: string }
                                remove:
                                  type: array
                                  items: { type: string }
                            responseHeaders:
                              type: object
                              properties:
                                add:
                                  type: object
                                  additionalProperties: { type: string }
                                set:
                                  type: object
                                  additionalProperties: { type: string }
                                remove:
                                  type: array
                                  items: { type: string }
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
                            meta:
                              type: object
                              additionalProperties: { type: string }
                            namespace: { type: string }
                            partition: { type: string }
                defaults:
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
