# The defaults are secure and complete. A value has the name that it has in Consul's chart when it means the same.

global:
  # The prefix of the names of all objects. Default: the release's name, followed by "-lictor" unless it contains that.
  name: null
  # The one image of the servers, the controller, the sidecars and the gateways.
  image: lictor:0.2.0
  imagePullPolicy: IfNotPresent
  datacenter: dc1
  # The domain of Lictor's DNS names.
  domain: consul
  # One of trace, debug, info, warn and error.
  logLevel: info
  logJSON: false
  tls:
    # Encrypts all connections to the servers, with certificates that the release makes and renews.
    enabled: true
  acls:
    # Turns ACLs on with default deny. Pods log in with their service accounts.
    manageSystemACLs: true
  peering:
    # Follows PeeringAcceptor and PeeringDialer resources.
    enabled: false

dns:
  # Lets pods with a transparent proxy resolve the names under global.domain.
  enableRedirection: true

connectInject:
  # Gives pods sidecars, and follows the custom resources.
  enabled: true
  # Injects pods without an annotation too.
  default: false
  # The sidecar of pods that name none: builtin or envoy.
  proxy: builtin
  # What happens when two namespaces use one service name. "refuse" keeps the pods of the second out of the mesh, "share" makes them one
  # service, and "prefix" names every service NAMESPACE-NAME.
  sameName: refuse
  # The namespaces in which pods are injected. A denial wins. kube-system and kube-public are always left out.
  k8sAllowNamespaces: ["*"]
  k8sDenyNamespaces: []
  envoyExtraArgs: ""
  transparentProxy:
    # Sends all TCP connections of a pod through its sidecar.
    defaultEnabled: true
    # Lets the kubelet's HTTP, TCP and gRPC probes reach the application through the sidecar.
    defaultOverwriteProbes: true
  metrics:
    # Serves each sidecar's metrics, and adds the annotations by which Prometheus finds them.
    defaultEnabled: false
    # Adds the application's metrics to that page.
    defaultEnableMerging: false
    defaultPrometheusScrapePort: 20200
    defaultPrometheusScrapePath: /metrics
  sidecarProxy:
    # The number of Envoy's worker threads.
    concurrency: 2
    resources:
      requests: {}
      limits: {}
    lifecycle:
      # Holds back the SIGTERM of applications, and lets the sidecar drain.
      defaultEnabled: true
      # The longest time for which a sidecar waits for open connections after the application has ended.
      defaultShutdownGracePeriodSeconds: 30
      # How long an application runs on after its pod has left the catalog, so that the last calls still reach it.
      defaultPreStopSeconds: 3
  initContainer:
    resources:
      requests: { cpu: 50m, memory: 64Mi }
      limits: { memory: 256Mi }
  apiGateway:
    # Runs the Gateways of the class "consul".
    enabled: true
    managedGatewayClass:
      serviceType: LoadBalancer
      resources:
        requests: { cpu: 100m, memory: 128Mi }
        limits: {}
      deployment:
        defaultInstances: 1

syncCatalog:
  # Copies Services without sidecars into the catalog, and the catalog's services into Kubernetes.
  enabled: false
  # Copies Services without the annotation consul.hashicorp.com/service-sync too.
  default: true
  toConsul: true
  toK8S: true
  # The prefixes of the names of the copies in Kubernetes and in the catalog.
  k8sPrefix: ""
  consulPrefix: ""
  # The tag and the node of the copies in the catalog.
  k8sTag: k8s
  consulNodeName: k8s-sync
  addK8SNamespaceSuffix: true
  syncClusterIPServices: true
  # Which address of a node stands for a NodePort Service: ExternalFirst, ExternalOnly or InternalOnly.
  nodePortSyncType: ExternalFirst
  k8sAllowNamespaces: ["*"]
  k8sDenyNamespaces: [kube-system, kube-public]
