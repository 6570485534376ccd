- name: callers:web:CLUSTER.consul
  validation_context:
    trusted_ca:
      inline_string: (CERTIFICATE)
    match_typed_subject_alt_names:
    - san_type: URI
      matcher:
        safe_regex:
          regex: spiffe://CLUSTER\.consul/ns/default/dc/[^/]+/svc/(?i:(?:[^/][^/]*)?)
- name: leaf:web
  tls_certificate:
    certificate_chain:
      inline_string: (CERTIFICATE)
    private_key:
      inline_string: (EC PRIVATE KEY)
- name: roots
  validation_context:
    trusted_ca:
      inline_string: (CERTIFICATE)
