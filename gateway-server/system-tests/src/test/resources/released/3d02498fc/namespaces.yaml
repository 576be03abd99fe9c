# A file for "rollcall namespace apply", with the keys of a namespace.
namespaces:
  shop:
    managed: true
    bootstrap-policy: when-empty
    heartbeat-interval: 4s
    node-timeout: 45s
    credential-lifetime: 12h
    discovery-credentials: certificate
    quota-nodes: 50
    quota-connections: 120
    quota-node-ids: 130
    quota-metadata: 1MiB
    quota-write-rate: 14
    quota-read-rate: 15
    quota-node-write-rate: 16
    kubernetes:
      namespace: shop
      service-account: orders
      stateful-set: db
      node-ids: 10-19
      issuer: https://kubernetes.example.org
      jwks: https://localhost:PORT/openid/v1/jwks
  trial:
    managed: true
    delete-when-idle: 1h
    node-timeout: default
  beta:
    trust-bundle: tenants/beta/ca.pem
    crl: tenants/beta/crl.pem
    jwks: tenants/beta/jwks.json
    jwks-rsa-algorithm: PS256
    issuer: https://issuer.beta.example
    require-token-binding: false
