{{- /* Generated from the schemas: LICTOR_REWRITE=1 npm test -- definitions */ -}}
{{- if .Values.connectInject.crds.install }}
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: gatewaypolicies.consul.hashicorp.com
  labels:
    {{- include "lictor.labels" . | nindent 4 }}
spec:
  group: consul.hashicorp.com
  scope: Namespaced
  names: { kind: GatewayPolicy, plural: gatewaypolicies, singular: gatewaypolicy }
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns: []
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              properties:
                targetRef:
                  type: object
                  properties:
                    group: { type: string }
                    kind: { type: string }
                    namespace: { type: string }
                    name: { type: string }
                    sectionName: { type: string }
                override:
                  type: object
                  properties:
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
                default:
                  type: object
                  properties:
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
                      observedGeneration: { type: integer }
{{- end }}
