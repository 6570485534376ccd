- name: callers:ledger:CLUSTER.consul,PEER.consul
  validation_context:
    custom_validator_config:
      name: envoy.tls.cert_validator.spiffe
      typed_config:
        trust_domains:
        - name: CLUSTER.consul
          trust_bundle:
            inline_string: (CERTIFICATE)
        - name: PEER.consul
          trust_bundle:
            inline_string: (CERTIFICATE)
        "@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.SPIFFECertValidatorConfig
    match_typed_subject_alt_names:
    - san_type: URI
      matcher:
        safe_regex:
          regex: spiffe://CLUSTER\.consul/ns/default/dc/[^/]+/svc/(?i:(?:[^/][^/]*)?)
    - san_type: URI
      matcher:
        safe_regex:
          regex: spiffe://PEER\.consul/ns/default/dc/[^/]+/svc/(?i:web)
- name: leaf:ledger
  tls_certificate:
    certificate_chain:
      inline_string: (CERTIFICATE)
    private_key:
      inline_string: (EC PRIVATE KEY)
- name: roots:PEER.consul
  validation_context:
    trusted_ca:
      inline_string: (CERTIFICATE)
