{{- /* Generated from the schemas: LICTOR_REWRITE=1 npm test -- definitions */ -}}
{{- if .Values.connectInject.crds.install }}
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: serviceintentions.consul.hashicorp.com
  labels:
    {{- include "lictor.labels" . | nindent 4 }}
spec:
  group: consul.hashicorp.com
  scope: Namespaced
  names:
    kind: ServiceIntentions
    plural: serviceintentions
    singular: serviceintentions
    shortNames:
      - service-intentions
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
                audit: { type: boolean }
                sources:
                  type: array
                  items:
                    type: object
                    properties:
                      name: { type: string }
                      action: { type: string }
                      audit: { type: boolean }
                      permissions:
                        type: array
                        items:
                          type: object
                          properties:
                            action: { type: string }
                            http:
                              type: object
                              properties:
                                pathExact: { type: string }
                                pathPrefix: { type: string }
                                pathRegex: { type: string }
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
                                      contains: { type: string }
                                      regex: { type: string }
                                      invert: { type: boolean }
                                      ignoreCase: { type: boolean }
                                methods:
                                  type: array
                                  items: { type: string }
                            jwt:
                              type: object
                              properties:
                                providers:
                                  type: array
                                  items:
                                    type: object
                                    properties:
                                      name: { type: string }
                                      verifyClaims:
                                        type: array
                                        items:
                                          type: object
                                          properties:
                                            path:
                                              type: array
                                              items: { type: string }
                                            value: { type: string }
                      description: { type: string }
                      peer: { type: string }
                      samenessGroup: { type: string }
                      namespace: { type: string }
                      partition: { type: string }
                jwt:
                  type: object
                  properties:
                    providers:
                      type: array
                      items:
                        type: object
                        properties:
                          name: { type: string }
                          verifyClaims:
                            type: array
                            items:
                              type: object
                              properties:
                                path:
                                  type: array
                                  items: { type: string }
                                value: { type: string }
                destination:
                  type: object
                  properties:
                    name: { type: string }
                    namespace: { type: string }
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
