{{- /* Generated from the schemas: LICTOR_REWRITE=1 npm test -- definitions */ -}}
{{- if .Values.connectInject.crds.install }}
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: servicerouters.consul.hashicorp.com
  labels:
    {{- include "lictor.labels" . | nindent 4 }}
spec:
  group: consul.hashicorp.com
  scope: Namespaced
  names:
    kind: ServiceRouter
    plural: servicerouters
    singular: servicerouter
    shortNames:
      - service-router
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
                routes:
                  type: array
                  items:
                    type: object
                    properties:
                      match:
                        type: object
                        properties:
                          http:
                            type: object
                            properties:
                              pathExact: { type: string }
                              pathPrefix: { type: string }
                              pathRegex: { type: string }
                              caseInsensitive: { type: boolean }
                              header:
                                type: array
                                items:
                                  type: object
                                  properties:
                                    name: { type: string }
                                    present: { type: boolean }
                                    exact: { type: string }
                                    prefix: { type: string }
                                    suffix: { type: string }
                                    regex: { type: string }
                                    invert: { type: boolean }
                              queryParam:
                                type: array
                                items:
                                  type: object
                                  properties:
                                    name: { type: string }
                                    present: { type: boolean }
                                    exact: { type: string }
                                    regex: { type: string }
                              methods:
                                type: array
                                items: { type: string }
                      destination:
                        type: object
                        properties:
                          service: { type: string }
                          serviceSubset: { type: string }
                          prefixRewrite: { type: string }
                          requestTimeout: { type: string }
                          idleTimeout: { type: string }
                          numRetries: { type: integer }
                          retryOnConnectFailure: { type: boolean }
                          retryOn:
                            type: array
                            items: { type: string }
                          retryOnStatusCodes:
                            type: array
                            items: { type: integer }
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
                          pathRewrite: { type: string }
                          hostRewrite: { type: string }
                          splits:
                            type: array
                            items:
                              type: object
                              properties:
                                weight: { type: integer }
                                service: { type: string }
                                serviceSubset: { type: string }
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
                                namespace: { type: string }
                                partition: { type: string }
                          redirect:
                            type: object
                            properties:
                              scheme: { type: string }
                              hostname: { type: string }
                              port: { type: integer }
                              statusCode: { type: integer }
                          directResponse:
                            type: object
                            properties:
                              statusCode: { type: integer }
                          namespace: { type: string }
                          partition: { type: string }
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
