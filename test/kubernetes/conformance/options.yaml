# The suite reads the features to test from the status of the class.
gatewayClassName: consul
namespaceLabels: { consul.hashicorp.com/connect-inject: "true" }
cleanupBaseResources: false
disableParallelTests: true
implementation: { organization: lictor, project: lictor, url: "https://example.org/lictor", version: dev, contact: [nobody] }
conformanceProfiles: [GATEWAY-HTTP, GATEWAY-GRPC, GATEWAY-TLS]
timeoutConfig: { defaultPollInterval: 300ms }
