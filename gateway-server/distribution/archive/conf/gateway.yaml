# An example configuration for a gateway whose credentials come from your own CAs and token issuers. If you have none,
# run "rollcall-gateway init" instead. Otherwise, replace the example values, and then check the file:
#
#     rollcall-gateway check-config --config /etc/rollcall/gateway.yaml
#
# Relative paths are resolved against the directory of this file. "rollcall-gateway serve --help" lists all settings.

# The address to listen on. Nodes connect to port 8090. Browsers, probes and Prometheus connect to port 8443.
host: 0.0.0.0

# The directory for the registry, the accounts and the audit log. It must be on a local disk. The first start
# creates the file expect-store beside this file, so that the gateway refuses to start if its store is lost.
data-dir: /var/lib/rollcall

# The certificate that the gateway presents to its clients, and its private key.
tls-certificate: tls/cert.pem
tls-key-file: tls/key.pem

# The trust domain in the SPIFFE ID of every client certificate, and the audience that every token must name.
trust-domain: example.org
audience: rollcall-gateway

# One entry per tenant. The gateway applies changes to this section and to its files without a restart.
namespaces:
  alpha:
    trust-bundle: namespaces/alpha/ca.pem  # The CAs that issue the tenant's client certificates.
    # crl: namespaces/alpha/crl.pem        # The certificates that those CAs have revoked.
    jwks: namespaces/alpha/jwks.json       # The public keys that verify the tenant's tokens: a file or an HTTPS URL.
    issuer: https://issuer.alpha.example
