{{- /* Generated from the schemas: LICTOR_REWRITE=1 npm test -- definitions */ -}}
{{- if .Values.connectInject.crds.install }}
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: serviceresolvers.consul.hashicorp.com
  labels:
    {{- include "lictor.labels" . | nindent 4 }}
spec:
  group: consul.hashicorp.com
  scope: Namespaced
  names:
    kind: ServiceResolver
    plural: serviceresolvers
    singular: serviceresolver
    shortNames:
      - service-resolver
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
                defaultSubset: { type: string }
                subsets:
                  type: object
                  additionalProperties:
                    type: object
                    properties:
                      filter: { type: string }
                      onlyPassing: { type: boolean }
                redirect:
                  type: object
                  properties:
                    service: { type: string }
                    serviceSubset: { type: string }
                    datacenter: { type: string }
                    peer: { type: string }
                    samenessGroup: { type: string }
                    namespace: { type: string }
                    partition: { type: string }
                failover:
                  type: object
                  additionalProperties:
                    type: object
                    properties:
                      service: { type: string }
                      serviceSubset: { type: string }
                      datacenters:
                        type: array
                        items: { type: string }
                      targets:
                        type: array
                        items:
                          type: object
                          properties:
                            service: { type: string }
                            serviceSubset: { type: string }
                            datacenter: { type: string }
                            peer: { type: string }
                            namespace: { type: string }
                            partition: { type: string }
                      policy:
                        type: object
                        properties:
                          mode: { type: string }
                          regions:
                            type: array
                            items: { type: string }
                      samenessGroup: { type: string }
                      namespace: { type: string }
                prioritizeByLocality:
                  type: object
                  properties:
                    mode: { type: string }
                connectTimeout: { type: string }
                requestTimeout: { type: string }
                loadBalancer:
                  type: object
                  properties:
                    policy: { type: string }
                    ringHashConfig:
                      type: object
                      properties:
                        minimumRingSize: { type: integer }
                        maximumRingSize: { type: integer }
                    leastRequestConfig:
                      type: object
                      properties:
                        choiceCount: { type: integer }
                    hashPolicies:
                      type: array
                      items:
                        type: object
                        properties:
                          field: { type: string }
                          fieldValue: { type: string }
                          cookieConfig:
                            type: object
                            properties:
                              session: { type: boolean }
                              ttl: { type: string }
                              path: { type: string }
                          sourceIP: { type: boolean }
                          terminal: { type: boolean }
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
