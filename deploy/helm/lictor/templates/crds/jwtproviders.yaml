{{- /* Generated from the schemas: LICTOR_REWRITE=1 npm test -- definitions */ -}}
{{- if .Values.connectInject.crds.install }}
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: jwtproviders.consul.hashicorp.com
  labels:
    {{- include "lictor.labels" . | nindent 4 }}
spec:
  group: consul.hashicorp.com
  scope: Namespaced
  names:
    kind: JWTProvider
    plural: jwtproviders
    singular: jwtprovider
    shortNames:
      - jwt-provider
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
                jsonWebKeySet:
                  type: object
                  properties:
                    local:
                      type: object
                      properties:
                        jwks: { type: string }
                        filename: { type: string }
                    remote:
                      type: object
                      properties:
                        uri: { type: string }
                        requestTimeoutMs: { type: integer }
                        cacheDuration: { type: string }
                        fetchAsynchronously: { type: boolean }
                        retryPolicy:
                          type: object
                          properties:
                            numRetries: { type: integer }
                            retryPolicyBackOff:
                              type: object
                              properties:
                                baseInterval: { type: string }
                                maxInterval: { type: string }
                        jwksCluster:
                          type: object
                          properties:
                            discoveryType: { type: string }
                            tlsCertificates:
                              type: object
                              properties:
                                caCertificateProviderInstance:
                                  type: object
                                  properties:
                                    instanceName: { type: string }
                                    certificateName: { type: string }
                                trustedCA:
                                  type: object
                                  properties:
                                    filename: { type: string }
                                    environmentVariable: { type: string }
                                    inlineString: { type: string }
                                    inlineBytes: { type: string }
                            connectTimeout: { type: string }
                        useSNI: { type: boolean }
                issuer: { type: string }
                audiences:
                  type: array
                  items: { type: string }
                locations:
                  type: array
                  items:
                    type: object
                    properties:
                      header:
                        type: object
                        properties:
                          name: { type: string }
                          valuePrefix: { type: string }
                          forward: { type: boolean }
                      queryParam:
                        type: object
                        properties:
                          name: { type: string }
                      cookie:
                        type: object
                        properties:
                          name: { type: string }
                forwarding:
                  type: object
                  properties:
                    headerName: { type: string }
                    padForwardPayloadHeader: { type: boolean }
                clockSkewSeconds: { type: integer }
                cacheConfig:
                  type: object
                  properties:
                    size: { type: integer }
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
