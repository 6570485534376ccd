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
