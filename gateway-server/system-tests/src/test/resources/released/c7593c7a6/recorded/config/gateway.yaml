# The configuration of a Rollcall gateway. After a change, run "rollcall-gateway check-config".
# Relative paths are resolved against this file's directory. "rollcall-gateway serve --help" lists all settings.

# The address to listen on.
host: 0.0.0.0

# The ports that nodes use.
port: {{PORT}}
enroll-port: {{ENROLL PORT}}

# The port for administrators, probes and Prometheus. After a change, run "rollcall-gateway reset-admin-token".
console-port: {{CONSOLE PORT}}

# The comma-separated names at which nodes reach the gateways. The gateway's certificate includes them.
public-addresses: "localhost"

# The directory for the registry, the accounts and the audit log. It must be on a local disk.
data-dir: "{{DIRECTORY}}/data"

# The trust domain in every node's SPIFFE ID. Changing it invalidates all certificates.
trust-domain: "rollcall.dev"

# The CA with which the gateway issues and renews its own certificates.
tls-ca: ca.pem
tls-ca-key-file: ca-key.pem

# The key that encrypts the CAs of the namespaces. Backups do not contain it, so keep a copy elsewhere.
master-key-file: master.key

# The hash of the API token in admin.json. "rollcall-gateway reset-admin-token" replaces both.
admin-token-sha256: "{{ADMIN TOKEN SHA256}}"
