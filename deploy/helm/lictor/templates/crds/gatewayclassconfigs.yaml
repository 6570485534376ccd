{{- /* Generated from the schemas: LICTOR_REWRITE=1 npm test -- definitions */ -}}
{{- if .Values.connectInject.crds.install }}
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: gatewayclassconfigs.consul.hashicorp.com
  labels:
    {{- include "lictor.labels" . | nindent 4 }}
spec:
  group: consul.hashicorp.com
  scope: Cluster
  names: { kind: GatewayClassConfig, plural: gatewayclassconfigs, singular: gatewayclassconfig }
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
                serviceType:
                  type: string
                  enum:
                    - LoadBalancer
                    - NodePort
                    - ClusterIP
                nodeSelector:
                  type: object
                  additionalProperties: { type: string }
                tolerations:
                  type: array
                  items:
                    type: object
                    properties:
                      key: { type: string }
                      operator: { type: string }
                      value: { type: string }
                      effect: { type: string }
                      tolerationSeconds: { type: integer }
                deployment:
                  type: object
                  properties:
                    defaultInstances: { type: integer, minimum: 0 }
                    minInstances: { type: integer, minimum: 0 }
                    maxInstances: { type: integer, minimum: 0 }
                    resources:
                      type: object
                      properties:
                        requests: { type: object, x-kubernetes-preserve-unknown-fields: true }
                        limits: { type: object, x-kubernetes-preserve-unknown-fields: true }
                copyAnnotations:
                  type: object
                  properties:
                    service:
                      type: array
                      items: { type: string }
                metrics:
                  type: object
                  properties:
                    enabled: { type: boolean }
                    port: { type: integer, minimum: 1024, maximum: 65535 }
                    path: { type: string }
                mapPrivilegedContainerPorts: { type: integer }
                openshiftSCCName: { type: string }
                podSecurityPolicy: { type: string }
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
