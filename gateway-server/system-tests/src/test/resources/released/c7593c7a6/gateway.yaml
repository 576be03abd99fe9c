# The spellings that this release has added to the configuration file.
host: 0.0.0.0
public-addresses: localhost
trust-domain: rollcall.dev
tls-ca: ca.pem
tls-ca-key-file: ca-key.pem
master-key-file: master.key
admin-token-sha256: 575cbcdc7b8e0fc4119b5a15c020f6d6a1249105237f1905c2a9b16192659987

dev: true
heartbeat-interval: 1m30s
node-timeout: 90 min
failed-retention: 2H
quota-nodes: 0100
etcd-compact: off

namespaces:
  alpha:
    trust-bundle: tenants/alpha/ca.pem
    jwks: tenants/alpha/jwks.json
    issuer: https://issuer.alpha.example
    audience: alpha-gateway
    max-token-lifetime: 1h30m
