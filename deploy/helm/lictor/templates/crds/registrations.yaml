{{- /* Generated from the schemas: LICTOR_REWRITE=1 npm test -- definitions */ -}}
{{- if .Values.connectInject.crds.install }}
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: registrations.consul.hashicorp.com
  labels:
    {{- include "lictor.labels" . | nindent 4 }}
spec:
  group: consul.hashicorp.com
  scope: Cluster
  names: { kind: Registration, plural: registrations, singular: registration }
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
                id: { type: string }
                node: { type: string }
                address: { type: string }
                taggedAddresses:
                  type: object
                  additionalProperties: { type: string }
                nodeMeta:
                  type: object
                  additionalProperties: { type: string }
                datacenter: { type: string }
                service:
                  type: object
                  properties:
                    id: { type: string }
                    name: { type: string }
                    tags:
                      type: array
                      items: { type: string }
                    meta:
                      type: object
                      additionalProperties: { type: string }
                    port: { type: integer }
                    address: { type: string }
                    socketPath: { type: string }
                    taggedAddresses:
                      type: object
                      additionalProperties:
                        type: object
                        properties:
                          address: { type: string }
                          port: { type: integer }
                    weights:
                      type: object
                      properties:
                        passing: { type: integer }
                        warning: { type: integer }
                    enableTagOverride: { type: boolean }
                    locality:
                      type: object
                      properties:
                        region: { type: string }
                        zone: { type: string }
                    namespace: { type: string }
                    partition: { type: string }
                check:
                  type: object
                  properties:
                    node: { type: string }
                    checkId: { type: string }
                    name: { type: string }
                    status: { type: string }
                    notes: { type: string }
                    output: { type: string }
                    serviceId: { type: string }
                    serviceName: { type: string }
                    type: { type: string }
                    exposedPort: { type: integer }
                    definition:
                      type: object
                      properties:
                        http: { type: string }
                        header:
                          type: object
                          additionalProperties:
                            type: array
                            items: { type: string }
                        method: { type: string }
                        body: { type: string }
                        tlsServerName: { type: string }
                        tlsSkipVerify: { type: boolean }
                        tcp: { type: string }
                        tcpUseTLS: { type: boolean }
                        udp: { type: string }
                        grpc: { type: string }
                        grpcUseTLS: { type: boolean }
                        osService: { type: string }
                        intervalDuration: { type: string }
                        timeoutDuration: { type: string }
                        deregisterCriticalServiceAfterDuration: { type: string }
                    namespace: { type: string }
                    partition: { type: string }
                skipNodeUpdate: { type: boolean }
                partition: { type: string }
                locality:
                  type: object
                  properties:
                    region: { type: string }
                    zone: { type: string }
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
