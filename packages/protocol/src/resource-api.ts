/** The answer of the command line, the HTTP API and gRPC to a use of Consul's v2 resource API. */
export const NO_RESOURCE_API =
  "Consul's v2 resource API is not part of Lictor: use config entries and the catalog, with the HTTP API below /v1/";
