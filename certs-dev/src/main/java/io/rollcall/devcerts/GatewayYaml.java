package io.rollcall.devcerts;

import java.util.Collection;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/** Generates a gateway configuration that uses the development certificates. */
final class GatewayYaml {
    static final String FILE = "gateway.yaml";

    /** Words that YAML parses as booleans or null. A namespace with such a name must be quoted. */
    private static final Set<String> YAML_KEYWORDS =
            Set.of("true", "false", "yes", "no", "on", "off", "y", "n", "null");

    private static final Pattern PLAIN = Pattern.compile("[a-z][a-z0-9-]*");

    private GatewayYaml() {}

    static String of(Collection<NamespaceName> namespaces) {
        StringBuilder text =
                new StringBuilder(String.format(Locale.ROOT, """
                # This file is for development only, and is overwritten whenever the certificates are generated.
                # To change a setting, pass it to the gateway as an option, such as --node-timeout 60s.
                # Paths are relative to the directory that contains this file.
                dev: true
                trust-domain: %s
                audience: %s
                tls-certificate: gateway/cert.pem
                tls-key-file: gateway/key.pem
                peer-certificate: gateway/peer/cert.pem
                peer-key-file: gateway/peer/key.pem
                peer-ca: gateway/ca.pem
                max-token-lifetime: 31d
                namespaces:
                """, DevDirectory.TRUST_DOMAIN, DevDirectory.AUDIENCE));
        for (NamespaceName name : namespaces) {
            text.append(String.format(Locale.ROOT, """
                      %s:
                        trust-bundle: %s/ca.pem
                        crl: %s/crl.pem
                        jwks: %s/jwks.json
                        issuer: %s
                    """.indent(0), key(name.value()), name, name, name, name.issuer()));
        }
        return text.toString();
    }

    private static String key(String name) {
        return PLAIN.matcher(name).matches() && !YAML_KEYWORDS.contains(name) ? name : '"' + name + '"';
    }
}
