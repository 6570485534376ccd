# test/kubernetes/chart.test.ts writes this file from packages/kubernetes/src/*/permissions.ts.
api:
  cluster:
    - apiGroups:
        - ""
      resources:
        - events
      verbs:
        - create
        - patch
  namespace:
    - apiGroups:
        - coordination.k8s.io
      resources:
        - leases
      verbs:
        - get
        - create
        - update
certificates:
  cluster: []
  namespace:
    - apiGroups:
        - ""
      resources:
        - secrets
      verbs:
        - get
        - create
        - patch
gateway:
  cluster:
    - apiGroups:
        - gateway.networking.k8s.io
      resources:
        - gatewayclasses
      verbs:
        - list
        - watch
        - create
    - apiGroups:
        - gateway.networking.x-k8s.io
      resources:
        - xmeshes
      verbs:
        - list
        - watch
        - create
    - apiGroups:
        - gateway.networking.x-k8s.io
      resources:
        - xmeshes/status
      verbs:
        - patch
    - apiGroups:
        - gateway.networking.k8s.io
      resources:
        - gateways
        - listenersets
        - httproutes
        - grpcroutes
        - tlsroutes
        - tcproutes
        - backendtlspolicies
        - referencegrants
      verbs:
        - list
        - watch
    - apiGroups:
        - gateway.networking.k8s.io
      resources:
        - gatewayclasses/status
        - gateways/status
        - listenersets/status
        - httproutes/status
        - grpcroutes/status
        - tlsroutes/status
        - tcproutes/status
        - backendtlspolicies/status
      verbs:
        - patch
    - apiGroups:
        - consul.hashicorp.com
      resources:
        - gatewayclassconfigs
        - gatewaypolicies
        - meshservices
        - routeauthfilters
        - routeretryfilters
        - routetimeoutfilters
      verbs:
        - list
        - watch
    - apiGroups:
        - consul.hashicorp.com
      resources:
        - gatewaypolicies/status
        - routeauthfilters/status
      verbs:
        - patch
    - apiGroups:
        - ""
      resources:
        - namespaces
      verbs:
        - get
    - apiGroups:
        - ""
      resources:
        - configmaps
        - namespaces
        - pods
        - secrets
      verbs:
        - list
        - watch
    - apiGroups:
        - ""
      resources:
        - services
        - serviceaccounts
      verbs:
        - list
        - watch
        - create
        - patch
        - delete
    - apiGroups:
        - discovery.k8s.io
      resources:
        - endpointslices
      verbs:
        - list
        - watch
    - apiGroups:
        - apps
      resources:
        - deployments
      verbs:
        - list
        - watch
        - create
        - patch
        - delete
  namespace: []
identity:
  cluster:
    - apiGroups:
        - ""
      resources:
        - serviceaccounts
      verbs:
        - list
        - watch
    - apiGroups:
        - ""
      resources:
        - pods
      verbs:
        - get
  namespace:
    - apiGroups:
        - ""
      resources:
        - secrets
      verbs:
        - list
        - watch
inject:
  cluster:
    - apiGroups:
        - ""
      resources:
        - namespaces
      verbs:
        - get
        - list
        - watch
        - patch
    - apiGroups:
        - ""
      resources:
        - limitranges
        - resourcequotas
      verbs:
        - list
  namespace:
    - apiGroups:
        - ""
      resources:
        - secrets
      verbs:
        - get
install.setup:
  cluster: []
  namespace:
    - apiGroups:
        - ""
      resources:
        - secrets
      verbs:
        - get
        - create
install.cleanup:
  cluster:
    - apiGroups:
        - admissionregistration.k8s.io
      resources:
        - mutatingwebhookconfigurations
        - validatingwebhookconfigurations
      verbs:
        - delete
    - apiGroups:
        - apiextensions.k8s.io
      resources:
        - customresourcedefinitions
      verbs:
        - list
        - delete
    - apiGroups:
        - consul.hashicorp.com
      resources:
        - "*"
      verbs:
        - get
        - list
        - patch
    - apiGroups:
        - gateway.networking.k8s.io
      resources:
        - gatewayclasses
      verbs:
        - list
        - delete
    - apiGroups:
        - gateway.networking.x-k8s.io
      resources:
        - xmeshes
      verbs:
        - list
        - delete
    - apiGroups:
        - apps
      resources:
        - deployments
      verbs:
        - list
        - delete
    - apiGroups:
        - ""
      resources:
        - services
        - serviceaccounts
        - secrets
      verbs:
        - list
        - delete
  namespace:
    - apiGroups:
        - ""
      resources:
        - pods
      verbs:
        - list
    - apiGroups:
        - coordination.k8s.io
      resources:
        - leases
      verbs:
        - delete
    - apiGroups:
        - batch
      resources:
        - jobs
      verbs:
        - list
        - delete
install.reviewer:
  cluster:
    - apiGroups:
        - authentication.k8s.io
      resources:
        - tokenreviews
      verbs:
        - create
    - apiGroups:
        - ""
      resources:
        - serviceaccounts
      verbs:
        - get
  namespace: []
pods:
  cluster:
    - apiGroups:
        - ""
      resources:
        - pods
        - services
        - nodes
      verbs:
        - list
        - watch
    - apiGroups:
        - discovery.k8s.io
      resources:
        - endpointslices
      verbs:
        - list
        - watch
    - apiGroups:
        - apps
      resources:
        - deployments
      verbs:
        - list
        - watch
    - apiGroups:
        - ""
      resources:
        - namespaces
      verbs:
        - get
    - apiGroups:
        - ""
      resources:
        - events
      verbs:
        - create
        - patch
  namespace: []
resources:
  cluster:
    - apiGroups:
        - consul.hashicorp.com
      resources:
        - exportedservices
        - ingressgateways
        - jwtproviders
        - meshes
        - proxydefaults
        - servicedefaults
        - serviceintentions
        - serviceresolvers
        - servicerouters
        - servicesplitters
        - terminatinggateways
        - peeringacceptors
        - peeringdialers
        - registrations
      verbs:
        - list
        - watch
        - patch
    - apiGroups:
        - consul.hashicorp.com
      resources:
        - exportedservices/status
        - ingressgateways/status
        - jwtproviders/status
        - meshes/status
        - proxydefaults/status
        - servicedefaults/status
        - serviceintentions/status
        - serviceresolvers/status
        - servicerouters/status
        - servicesplitters/status
        - terminatinggateways/status
        - peeringacceptors/status
        - peeringdialers/status
        - registrations/status
      verbs:
        - patch
    - apiGroups:
        - ""
      resources:
        - namespaces
      verbs:
        - get
    - apiGroups:
        - ""
      resources:
        - services
      verbs:
        - list
        - watch
  namespace: []
resources.peering:
  cluster:
    - apiGroups:
        - ""
      resources:
        - secrets
      verbs:
        - get
        - list
        - watch
        - create
        - patch
        - delete
  namespace: []
sync:
  cluster:
    - apiGroups:
        - ""
      resources:
        - services
        - nodes
      verbs:
        - list
        - watch
    - apiGroups:
        - discovery.k8s.io
      resources:
        - endpointslices
      verbs:
        - list
        - watch
    - apiGroups:
        - ""
      resources:
        - namespaces
      verbs:
        - get
    - apiGroups:
        - ""
      resources:
        - events
      verbs:
        - create
        - patch
  namespace:
    - apiGroups:
        - ""
      resources:
        - services
      verbs:
        - create
        - patch
        - delete
webhook:
  cluster:
    - apiGroups:
        - admissionregistration.k8s.io
      resources:
        - mutatingwebhookconfigurations
        - validatingwebhookconfigurations
      verbs:
        - list
        - watch
        - update
  namespace:
    - apiGroups:
        - ""
      resources:
        - secrets
      verbs:
        - list
        - watch
