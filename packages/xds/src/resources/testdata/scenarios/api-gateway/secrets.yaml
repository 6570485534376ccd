- name: file-system-certificate:site
  tls_certificate:
    certificate_chain:
      filename: $DIR/cert.pem
    private_key:
      filename: $DIR/key.pem
- name: leaf:api-gateway
  tls_certificate:
    certificate_chain:
      inline_string: (CERTIFICATE)
    private_key:
      inline_string: (EC PRIVATE KEY)
- name: roots
  validation_context:
    trusted_ca:
      inline_string: (CERTIFICATE)
