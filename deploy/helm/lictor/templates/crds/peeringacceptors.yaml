{{- /* Generated from the schemas: LICTOR_REWRITE=1 npm test -- definitions */ -}}
{{- if .Values.connectInject.crds.install }}
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: peeringacceptors.consul.hashicorp.com
  labels:
    {{- include "lictor.labels" . | nindent 4 }}
spec:
  group: consul.hashicorp.com
  scope: Namespaced
  names:
    kind: PeeringAcceptor
    plural: peeringacceptors
    singular: peeringacceptor
    shortNames:
      - peering-acceptor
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
                peer:
                  type: object
                  properties:
                    secret:
                      type: object
                      properties:
                        name: { type: string }
                        key: { type: string }
                        backend: { type: string }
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
                secret:
                  type: object
                  properties:
                    name: { type: string }
                    key: { type: string }
                    backend: { type: string }
                    resourceVersion: { type: string }
                latestPeeringVersion: { type: integer }
{{- end }}
