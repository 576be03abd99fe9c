# A file for "rollcall namespace apply", with the keys and the spellings that this release has added.
small: &small
  managed: true
  quota-nodes: 5
  node-timeout: 4m30s
namespaces:
  shop:
    <<: *small
    quota-nodes: 010
  trial: *small
---
namespaces:
  beta:
    trust-bundle: tenants/beta/ca.pem
    crl: tenants/beta/crl.pem
    jwks: tenants/beta/jwks.json
    issuer: https://issuer.beta.example
    require-token-binding: false
    audience: api://rollcall
    max-token-lifetime: 1d
    token-claims:
      azp: beta-nodes
      tid: 0042
