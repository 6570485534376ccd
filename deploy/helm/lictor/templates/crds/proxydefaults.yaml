{{- /* Generated from the schemas: LICTOR_REWRITE=1 npm test -- definitions */ -}}
{{- if .Values.connectInject.crds.install }}
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: proxydefaults.consul.hashicorp.com
  labels:
    {{- include "lictor.labels" . | nindent 4 }}
spec:
  group: consul.hashicorp.com
  scope: Namespaced
  names:
    kind: ProxyDefaults
    plural: proxydefaults
    singular: proxydefaults
    shortNames:
      - proxy-defaults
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
                config: { type: object, x-kubernetes-preserve-unknown-fields: true }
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
                accessLogs:
                  type: object
                  properties:
                    enabled: { type: boolean }
                    disableListenerLogs: { type: boolean }
                    type: { type: string }
                    path: { type: string }
                    jsonFormat: { type: string }
                    textFormat: { type: string }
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
                failoverPolicy:
                  type: object
                  properties:
                    mode: { type: string }
                    regions:
                      type: array
                      items: { type: string }
                prioritizeByLocality:
                  type: object
                  properties:
                    mode: { type: string }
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
