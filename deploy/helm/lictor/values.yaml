# The defaults are secure and complete. A value has the name that it has in Consul's chart when it means the same.
# Where Consul's chart takes YAML in a string (affinity, tolerations, annotations and the like), both that and plain YAML work.
# After a change of this file, `LICTOR_REWRITE=1` with test/kubernetes/chart.test.ts writes values.schema.json.

global:
  # The prefix of the names of all objects. Default: the release's name, followed by "-lictor" unless it contains that.
  name: null
  # The one image of the servers, the controller, the sidecars and the gateways.
  image: lictor:0.4.0
  imagePullPolicy: IfNotPresent
  # Secrets of the release's namespace, as `- name: NAME`. Injected pods need their own.
  imagePullSecrets: []
  datacenter: dc1
  # The domain of Lictor's DNS names.
  domain: consul
  # One of trace, debug, info, warn and error.
  logLevel: info
  logJSON: false
  # The DNS servers to which the servers pass names outside of the domain.
  recursors: []
  # Labels for the pods of the servers, the controller and the hooks.
  extraLabels: {}
  argocd:
    # Lets the Job that cleans up run without Helm's record of an uninstall. Never set it for a tool that applies hooks as plain objects.
    enabled: false
  gossipEncryption:
    # Makes a key, unless secretName names one.
    autoGenerate: true
    # Your own Secret with a key from `lictor keygen`.
    secretName: ""
    secretKey: ""
  tls:
    # Encrypts all connections to the servers, with certificates that the release makes and renews.
    enabled: true
    # Keeps the HTTP port 8500 on each server's loopback address.
    httpsOnly: true
    # Further names and addresses in the servers' certificate.
    serverAdditionalDNSSANs: []
    serverAdditionalIPSANs: []
    # Your own CA for the servers' certificate. It needs either caKey or server.serverCert. The keys default to tls.crt and tls.key.
    caCert:
      secretName: ""
      secretKey: ""
    caKey:
      secretName: ""
      secretKey: ""
  acls:
    # Turns ACLs on with default deny. Pods log in with their service accounts.
    manageSystemACLs: true
    # Your own Secret with a management token, which is a UUID. It is created when it does not exist. The key defaults to token.
    bootstrapToken:
      secretName: ""
      secretKey: ""
  metrics:
    # The first gives the controller the annotations by which Prometheus finds it.
    # With both, the servers serve /v1/agent/metrics to Prometheus, and have its annotations. A scrape needs a token with agent:read.
    enabled: false
    enableAgentMetrics: false
    agentMetricsRetentionTime: 1m
  peering:
    # Follows PeeringAcceptor and PeeringDialer resources.
    enabled: false

server:
  # Three servers survive the loss of one, and five that of two.
  replicas: 3
  # The volume of each server. Kubernetes refuses a later change of these two.
  storage: 10Gi
  storageClass: null
  # The StatefulSet's field of that name. By default the volumes outlive the release.
  persistentVolumeClaimRetentionPolicy: {}
  serverCert:
    # Your own Secret with tls.crt and tls.key, signed by global.tls.caCert for server.DATACENTER.DOMAIN and NAME-server.NAMESPACE.svc.
    secretName: ""
  resources:
    requests: { cpu: 100m, memory: 256Mi }
    limits: { memory: 1Gi }
  disruptionBudget:
    enabled: true
    # Default: 1, which keeps the quorum and, with a single server, still lets its node be drained.
    maxUnavailable: null
  networkPolicy:
    # Lets only the servers reach each other's ports of Raft and gossip. Turn it off for agents outside of the release.
    enabled: true
  # Configuration of the agent, which wins over the chart's: JSON in a string, or plain YAML. It is kept in a ConfigMap.
  extraConfig: null
  # Each `{ type: secret | configMap, name: NAME, load: false }` is mounted at /consul/userconfig/NAME. With load it is read as
  # configuration, which is the place for settings that are secret.
  extraVolumes: []
  extraEnvironmentVars: {}
  # Default: the servers prefer different nodes and zones.
  affinity: null
  tolerations: null
  topologySpreadConstraints: null
  nodeSelector: null
  priorityClassName: ""
  # Labels and annotations of the pods.
  extraLabels: {}
  annotations: null

ui:
  enabled: true
  service:
    enabled: true
    type: ClusterIP
    port:
      http: 80
      https: 443
    nodePort:
      http: null
      https: null
    annotations: null
    # Further fields of the Service's spec.
    additionalSpec: null

dns:
  # Opens the servers' DNS port to all pods behind the Service NAME-dns, for a stub domain in the cluster's DNS. It needs no token.
  enabled: false
  type: ClusterIP
  clusterIP: null
  annotations: null
  additionalSpec: null
  # Lets pods with a transparent proxy resolve the names under global.domain.
  enableRedirection: true

connectInject:
  # Gives pods sidecars, and follows the custom resources.
  enabled: true
  # These values, up to annotations, are those of the controller's pods. The hooks' Jobs take its tolerations and nodeSelector.
  replicas: 2
  resources:
    requests: { cpu: 50m, memory: 128Mi }
    limits: { memory: 1Gi }
  disruptionBudget:
    enabled: true
    # Default: 1, unless minAvailable is set.
    maxUnavailable: null
    minAvailable: null
  # Default: the replicas prefer different nodes and zones.
  affinity: null
  tolerations: null
  topologySpreadConstraints: null
  nodeSelector: null
  priorityClassName: ""
  extraLabels: {}
  annotations: null
  # Injects pods without an annotation too.
  default: false
  # The sidecar of pods that name none: builtin or envoy.
  proxy: builtin
  # The version whose defaults new pods get: "0.2" or "0.3". Default: the one that has installed the release, so that an upgrade changes none.
  compatibilityVersion: ""
  # What happens when two namespaces use one service name. "suffix" names the second NAME--NAMESPACE, and lets each resource mean the services
  # of its own namespace. "refuse" keeps the pods of the second out of the mesh, "share" makes them one service, and "prefix" names every
  # service NAMESPACE-NAME. Default: "suffix", or "refuse" in a release that 0.2 has installed.
  sameName: ""
  # The namespaces in which pods are injected. A denial wins. kube-system and kube-public are always left out.
  k8sAllowNamespaces: ["*"]
  k8sDenyNamespaces: []
  envoyExtraArgs: ""
  crds:
    # Installs and upgrades the definitions of the custom resources. Turn it off where consul-k8s or another release owns them.
    install: true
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
    # The number of Envoy's worker threads, or the most threads of the built-in proxy.
    concurrency: 2
    resources:
      # Without a request, a sidecar on a busy node would get almost no processor time, and its pod would fail its probes.
      requests: { cpu: 100m, memory: 96Mi }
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
    # Installs those definitions of the Gateway API that the cluster lacks.
    manageExternalCRDs: true
    managedGatewayClass:
      serviceType: LoadBalancer
      resources:
        requests: { cpu: 100m, memory: 128Mi }
        limits: {}
      deployment:
        defaultInstances: 1

syncCatalog:
  # Copies Services into the catalog, and the catalog's services into Kubernetes.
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

meshGateway:
  # Runs the gateway through which peered clusters reach this one.
  enabled: false
  replicas: 1
  consulServiceName: mesh-gateway
  containerPort: 8443
  wanAddress:
    # Where other clusters find the gateway: Service, NodeIP, NodeName or Static. All but Service use this port.
    source: Service
    port: 443
    static: ""
  service:
    type: LoadBalancer
    port: 443
    nodePort: null
    annotations: null
    additionalSpec: null
  resources:
    requests: { cpu: 100m, memory: 128Mi }
    limits: {}
  serviceAccount:
    annotations: null
  annotations: null
  affinity: null
  tolerations: null
  topologySpreadConstraints: null
  nodeSelector: null
  priorityClassName: ""

ingressGateways:
  # Runs the gateways that IngressGateway resources of the same names configure.
  enabled: false
  # Each gateway can have its own value for anything in `defaults`.
  gateways:
    - name: ingress-gateway
  defaults:
    replicas: 1
    service:
      type: ClusterIP
      # The ports of the listeners, each with an optional nodePort.
      ports:
        - port: 8080
        - port: 8443
      annotations: null
      additionalSpec: null
    resources:
      requests: { cpu: 100m, memory: 128Mi }
      limits: {}
    serviceAccount:
      annotations: null
    annotations: null
    affinity: null
    tolerations: null
    topologySpreadConstraints: null
    nodeSelector: null
    priorityClassName: ""

terminatingGateways:
  # Runs the gateways that TerminatingGateway resources of the same names configure.
  enabled: false
  # Each gateway can have its own value for anything in `defaults`.
  gateways:
    - name: terminating-gateway
  defaults:
    replicas: 1
    # Secrets and ConfigMaps such as { type: secret, name: NAME }, which are mounted at /consul/userconfig/NAME.
    extraVolumes: []
    resources:
      requests: { cpu: 100m, memory: 128Mi }
      limits: {}
    serviceAccount:
      annotations: null
    annotations: null
    affinity: null
    tolerations: null
    topologySpreadConstraints: null
    nodeSelector: null
    priorityClassName: ""
