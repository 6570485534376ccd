# The values of Consul's chart that this chart lacks. The schema lets them pass, and templates/checks.yaml refuses them with their reason.
# A value asks for nothing, and is accepted, when it is empty, false or "-", when it has `enabled: false`, or when it equals that in `accepted`.

accepted:
  global.enabled: true
  global.tls.verify: true
  server.enabled: true
  server.connect: true
  connectInject.failurePolicy: Fail
  connectInject.apiGateway.managedGatewayClass.deployment.minInstances: 1
  connectInject.apiGateway.managedGatewayClass.deployment.maxInstances: 1
  ingressGateways.defaults.consulNamespace: default
  terminatingGateways.defaults.consulNamespace: default

reasons:
  pods need no client agents, because their sidecars call the servers:
    - client
    - global.tls.enableAutoEncrypt
    - connectInject.consulNode
  global.image is the one image of all parts:
    - global.imageK8S
    - global.imageConsulDataplane
    - server.image
    - connectInject.image
    - connectInject.imageConsul
    - syncCatalog.image
  global.logLevel holds for all parts:
    - global.gossipEncryption.logLevel
    - global.tls.logLevel
    - global.acls.logLevel
    - server.logLevel
    - connectInject.logLevel
    - syncCatalog.logLevel
    - meshGateway.logLevel
    - ingressGateways.logLevel
    - terminatingGateways.logLevel
  it belongs to Consul Enterprise or to HashiCorp's cloud:
    - global.adminPartitions
    - global.enableConsulNamespaces
    - global.enterpriseLicense
    - global.acls.partitionToken
    - global.cloud
    - global.metrics.enableTelemetryCollector
    - server.auditLogs
    - connectInject.consulNamespaces
    - syncCatalog.consulNamespaces
    - ingressGateways.defaults.consulNamespace
    - terminatingGateways.defaults.consulNamespace
    - telemetryCollector
  the chart always runs its own servers, with the mesh on and with verified TLS between them:
    - global.enabled
    - global.tls.verify
    - server.enabled
    - server.connect
    - server.bootstrapExpect
    - externalServers
  the chart connects clusters by peering (global.peering.enabled), not by federation:
    - global.federation
    - global.acls.createReplicationToken
    - global.acls.replicationToken
  set the agent's own option in server.extraConfig:
    - global.experiments
    - global.metrics.disableAgentHostName
    - global.metrics.enableHostMetrics
    - global.metrics.prefixFilter
    - global.metrics.datadog
    - server.enableAgentDebug
    - server.limits
    - server.snapshotAgent
    - ui.dashboardURLTemplates
  the UI draws its charts without Prometheus:
    - prometheus
    - ui.metrics
  one controller does this work, and the values of its pods are those of connectInject:
    - global.acls.resources
    - global.acls.tolerations
    - global.acls.nodeSelector
    - global.acls.annotations
    - global.tls.annotations
    - webhookCertManager
    - syncCatalog.priorityClassName
    - syncCatalog.nodeSelector
    - syncCatalog.affinity
    - syncCatalog.tolerations
    - syncCatalog.serviceAccount
    - syncCatalog.resources
    - syncCatalog.extraLabels
    - syncCatalog.annotations
  the controller keeps the auth method and its binding rules itself, with the management token:
    - connectInject.aclBindingRuleSelector
    - connectInject.overrideAuthMethodName
    - connectInject.aclInjectToken
    - syncCatalog.aclSyncToken
  the webhook always fails closed, and only for the pods that it would inject; see connectInject.k8sAllowNamespaces:
    - connectInject.failurePolicy
    - connectInject.namespaceSelector
  sidecars are always native ones:
    - connectInject.dataplaneAsSidecarInitContainer
  all pods of the chart meet the standard "restricted" as they are:
    - global.enablePodSecurityPolicies
    - server.securityContext
    - server.containerSecurityContext
    - connectInject.apiGateway.managedGatewayClass.mapPrivilegedContainerPorts
    - connectInject.apiGateway.managedGatewayClass.openshiftSCCName
    - meshGateway.hostNetwork
    - meshGateway.hostPort
  set it in a GatewayClassConfig that the parametersRef of the class names:
    - connectInject.apiGateway.managedGatewayClass.nodeSelector
    - connectInject.apiGateway.managedGatewayClass.tolerations
    - connectInject.apiGateway.managedGatewayClass.copyAnnotations
    - connectInject.apiGateway.managedGatewayClass.metrics
    - connectInject.apiGateway.managedGatewayClass.deployment.minInstances
    - connectInject.apiGateway.managedGatewayClass.deployment.maxInstances
  connectInject.apiGateway.manageExternalCRDs installs each definition that is missing:
    - connectInject.apiGateway.manageNonStandardCRDs
  gateways end as connectInject.sidecarProxy.lifecycle says:
    - ingressGateways.defaults.terminationGracePeriodSeconds
  this chart has no counterpart of it:
    - global.consulAPITimeout
    - global.metrics.enableGatewayMetrics
    - global.openshift
    - global.secretsBackend
    - global.trustedCAs
    - server.exposeGossipAndRPCPorts
    - server.exposeService
    - server.extraContainers
    - server.ports
    - server.service
    - server.serviceAccount
    - server.updatePartition
    - dns.proxy
    - ui.ingress
    - connectInject.cni
    - connectInject.serviceAccount
    - connectInject.apiGateway.serviceAccount
    - connectInject.apiGateway.managedGatewayClass.resourceJob
    - meshGateway.dnsPolicy
    - meshGateway.initServiceInitContainer
    - connectInject.metrics.defaultMergedMetricsPort
    - connectInject.sidecarProxy.defaultStartupFailureSeconds
    - connectInject.sidecarProxy.defaultLivenessFailureSeconds
    - syncCatalog.cleanupNodeOnRemoval
    - syncCatalog.consulWriteInterval
    - syncCatalog.ingress
    - syncCatalog.k8sSourceNamespace
    - syncCatalog.metrics
    - syncCatalog.syncLoadBalancerEndpoints
    - tests
