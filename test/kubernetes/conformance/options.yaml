# The suite reads the features to test from the status of the class and of the mesh.
gatewayClassName: consul
meshName: consul
# The stand-in for the mesh's echo server has no gRPC.
skipTests: [MeshGRPCRouteWeight]
namespaceLabels: { consul.hashicorp.com/connect-inject: "true" }
cleanupBaseResources: false
disableParallelTests: true
implementation: { organization: lictor, project: lictor, url: "https://example.org/lictor", version: dev, contact: [nobody] }
conformanceProfiles: [GATEWAY-HTTP, GATEWAY-GRPC, GATEWAY-TLS, MESH-HTTP]
timeoutConfig: { defaultPollInterval: 300ms }
