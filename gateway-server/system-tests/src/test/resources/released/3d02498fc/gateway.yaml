# The file that "rollcall-gateway init" writes, followed by each kind of value that the settings reference shows.
host: 0.0.0.0
port: 8090
enroll-port: 8091
console-port: 8443
public-addresses: localhost
data-dir: /var/lib/rollcall
trust-domain: rollcall.dev
tls-ca: ca.pem
tls-ca-key-file: ca-key.pem
master-key-file: master.key
admin-token-sha256: 575cbcdc7b8e0fc4119b5a15c020f6d6a1249105237f1905c2a9b16192659987

dev: true
log-format: text
heartbeat-interval: 7500ms
node-timeout: 2m
audit-retention: 45d
audit-max-size: 2GiB
quota-metadata: 2Mi
quota-nodes: 77
proxy-protocol-from: 192.0.2.0/24, 198.51.100.7

namespaces:
  alpha:
    trust-bundle: tenants/alpha/ca.pem
    jwks: tenants/alpha/jwks.json
    issuer: https://issuer.alpha.example
    bootstrap-policy: when-empty
