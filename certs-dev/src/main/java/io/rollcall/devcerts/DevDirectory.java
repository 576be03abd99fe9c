package io.rollcall.devcerts;

import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.issuer.CertificateSpec;
import io.rollcall.issuer.PemText;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.util.IPAddress;

/**
 * A directory of development certificates and tokens.
 *
 * <pre>
 * DIR/gateway.yaml                         a gateway configuration that uses these files
 * DIR/.issuer/                             the private keys of the CAs and token issuers
 * DIR/gateway/cert.pem key.pem ca.pem      the gateway's server certificate and key, and the CA that clients trust
 * DIR/gateway/peer/cert.pem key.pem        the certificate and key for connecting to other gateways (same CA)
 * DIR/alpha/ca.pem crl.pem jwks.json       a namespace's trust bundle, revocation list and public signing keys
 * DIR/alpha/node-1/cert.pem key.pem keystore.p12 token.jwt ca.pem bundle.pem
 * DIR/alpha/operator-admin/ reader-monitor/                          the same files
 * DIR/alpha/expired-certificate/ revoked-certificate/ expired-token/ the same files, which a gateway refuses
 * </pre>
 *
 * <p>{@code rollcall-gateway serve --dev} adds its own files to the directory, such as {@value #ADMIN_FILE}.
 *
 * <p>The other certificates and tokens are valid for 30 days and use P-256 and ES256. Methods that access files throw
 * {@link DevCertsException} with a message for the user. A POSIX file system is required. Instances are stateless and
 * thread-safe, and concurrent calls to {@link #issue} on one machine are serialized.
 */
public class DevDirectory {
    /**
     * The organizational unit (OU) in the subject of every development CA. A production gateway looks for this value to
     * detect whether one of its configured CAs is a development CA.
     */
    public static final String DEVELOPMENT_MARK = "Rollcall development";

    /** The maximum length of a common name (ub-common-name in RFC 5280). */
    private static final int MAX_COMMON_NAME_LENGTH = 64;

    private static final String GATEWAY_CA = "gateway/ca.pem";

    private static final String GATEWAY_NAMES = IssuerFiles.DIRECTORY + "/" + NamespaceName.RESERVED + "/names";

    /** The trust domain of all development SPIFFE IDs. */
    public static final String TRUST_DOMAIN = "rollcall.dev";

    /** The {@code aud} claim of all development tokens. */
    public static final String AUDIENCE = "rollcall-gateway";

    /** The nodes that get credentials unless the user names others. */
    public static final List<NodeRange> DEFAULT_NODES =
            List.of(NodeRange.of("alpha", 1, 5), NodeRange.of("beta", 1, 5));

    /** The name of the administrator's credentials file, which a development gateway replaces at every start. */
    public static final String ADMIN_FILE = "admin.json";

    final Path dir;
    final Clock clock;

    /** Accesses no file. The directory does not have to exist yet. */
    public DevDirectory(Path dir, Clock clock) {
        this.dir = dir.toAbsolutePath().normalize();
        this.clock = clock;
    }

    /**
     * Returns a spec for a development CA that may sign only leaf certificates. The subject has the
     * {@link #DEVELOPMENT_MARK} and includes {@code name}, truncated if necessary.
     */
    public static CertificateSpec authoritySpec(String name) {
        String commonName = "Rollcall development CA " + name;
        return CertificateSpec.authority("OU=" + DEVELOPMENT_MARK + ",CN="
                + commonName.substring(0, Math.min(commonName.length(), MAX_COMMON_NAME_LENGTH)));
    }

    /**
     * Creates the missing files for the given nodes, and renews everything in the directory that expires within a day.
     * A certificate is always renewed together with its token. Existing namespaces and nodes are kept.
     *
     * @return the files that were written, or an empty list if everything was up to date
     * @throws IllegalArgumentException if a namespace would have more than {@value NodeRange#MAX_NODES} nodes
     * @throws DevCertsException if a file cannot be read or written, or was not created by dev-certs
     */
    public List<Path> issue(Collection<NodeRange> ranges) {
        return issue(ranges, List.of());
    }

    /**
     * Like {@link #issue(Collection)}, and adds to the {@link #gatewayNames}.
     *
     * @param gatewayNames valid host names or IP addresses
     */
    public List<Path> issue(Collection<NodeRange> ranges, Collection<String> gatewayNames) {
        refuseForeignFiles(ranges);
        return OutputDirectoryLock.withLock(dir, () -> renew(ranges, gatewayNames));
    }

    /** Returns the names and addresses for which the gateway's certificate is valid, besides those of loopback. */
    public List<String> gatewayNames() {
        String names = new OutputDirectory(dir).read(GATEWAY_NAMES);
        return names == null ? List.of() : names.lines().toList();
    }

    /**
     * Returns the path of a secret file in the directory. If the file does not exist, it is created with the given
     * content, readable only by its owner.
     */
    public Path secretFile(String name, Supplier<String> initialContent) {
        return OutputDirectoryLock.withLock(dir, () -> {
            OutputDirectory output = new OutputDirectory(dir);
            if (output.read(name) == null) {
                output.writePrivate(name, initialContent.get());
            }
            return output.path(name);
        });
    }

    /** Returns the absolute path of the directory. */
    public Path dir() {
        return dir;
    }

    /** Returns the path of the gateway's configuration file. */
    public Path configuration() {
        return dir.resolve(GatewayYaml.FILE);
    }

    /** Returns the path of the CA certificate with which clients verify the gateway. */
    public Path gatewayCa() {
        return dir.resolve(GATEWAY_CA);
    }

    /** Returns the path of the private key of {@link #gatewayCa}. */
    public Path gatewayCaKey() {
        return dir.resolve(IssuerFiles.DIRECTORY)
                .resolve(NamespaceName.RESERVED)
                .resolve("key.pem");
    }

    /** Returns the existing namespaces, ordered by name. */
    public List<NamespaceName> namespaces() {
        return new IssuerFiles(new OutputDirectory(dir), clock).namespaces();
    }

    /** Returns how many nodes have a credentials directory in the given namespace. */
    public int nodes(NamespaceName name) {
        return NamespaceFiles.nodes(new OutputDirectory(dir), name).size();
    }

    private List<Path> renew(Collection<NodeRange> ranges, Collection<String> addedNames) {
        OutputDirectory output = openOutput();
        IssuerFiles issuers = new IssuerFiles(output, clock);
        NavigableMap<NamespaceName, NavigableSet<Integer>> nodes = plan(output, issuers, ranges);

        CertificateAuthority server = issuers.renewCa(NamespaceName.RESERVED);
        String gatewayCa = PemText.of(server.authority());
        output.writePublic(GATEWAY_CA, gatewayCa);
        List<String> names = Stream.concat(gatewayNames().stream(), addedNames.stream())
                .distinct()
                .toList();
        if (!addedNames.isEmpty()) {
            output.writePublic(GATEWAY_NAMES, String.join("\n", names) + "\n");
        }
        CertificateSpec spec = CertificateSpec.server("CN=Rollcall development gateway");
        for (String host : names) {
            spec = IPAddress.isValid(host) ? spec.address(host) : spec.host(host);
        }
        new CredentialFiles(output, "gateway/").renew(spec, server, clock);
        new CredentialFiles(output, "gateway/peer/").renew(peer("dev"), server, clock);
        nodes.forEach((name, ids) -> renewNamespace(
                new NamespaceFiles(
                        output, name, issuers.renewCa(name.value()), issuers.loadOrCreateTokenSigner(name), clock),
                ids,
                gatewayCa));
        // Write gateway.yaml last, so that it never refers to files that do not exist yet.
        output.writePublic(GatewayYaml.FILE, configurationText(nodes.keySet()));
        return output.written();
    }

    OutputDirectory openOutput() {
        return new OutputDirectory(dir);
    }

    void renewNamespace(NamespaceFiles files, NavigableSet<Integer> nodes, String gatewayCa) {
        files.renew(nodes, gatewayCa);
        files.renewRefused(gatewayCa);
    }

    String configurationText(Collection<NamespaceName> namespaces) {
        return GatewayYaml.of(namespaces);
    }

    /** Returns the spec of the certificate that a gateway presents to its peers in a gateway cluster. */
    public static CertificateSpec peer(String name) {
        return CertificateSpec.client(
                        "CN=Rollcall development gateway " + name,
                        "spiffe://" + TRUST_DOMAIN + "/ns/gateway/gateway/" + name)
                .purposes(KeyPurposeId.id_kp_clientAuth, KeyPurposeId.id_kp_serverAuth);
    }

    /**
     * Returns the IDs of the nodes that need credentials, grouped by namespace. These are the nodes in {@code ranges}
     * and the nodes that have a credentials directory from an earlier run.
     */
    private static NavigableMap<NamespaceName, NavigableSet<Integer>> plan(
            OutputDirectory output, IssuerFiles issuers, Collection<NodeRange> ranges) {
        NavigableMap<NamespaceName, NavigableSet<Integer>> nodes = new TreeMap<>();
        issuers.namespaces().forEach(name -> nodes.put(name, NamespaceFiles.nodes(output, name)));
        for (NodeRange range : ranges) {
            NavigableSet<Integer> ids =
                    nodes.computeIfAbsent(range.namespace(), name -> NamespaceFiles.nodes(output, name));
            range.ids().forEach(ids::add);
            if (ids.size() > NodeRange.MAX_NODES) {
                throw NodeRange.tooMany(range.namespace(), ids.size());
            }
        }
        return nodes;
    }

    /**
     * Throws if the directory was not created by dev-certs but contains files that dev-certs would write. This protects
     * real credentials from being overwritten when the user specifies the wrong directory.
     */
    private void refuseForeignFiles(Collection<NodeRange> ranges) {
        if (Files.exists(dir.resolve(IssuerFiles.DIRECTORY))) {
            return;
        }
        Stream<String> managedNames = Stream.concat(
                Stream.of(GatewayYaml.FILE, ADMIN_FILE, NamespaceName.RESERVED),
                ranges.stream().map(range -> range.namespace().value()));
        String foreign = managedNames
                .distinct()
                .filter(name -> Files.exists(dir.resolve(name)))
                .collect(Collectors.joining(", "));
        if (!foreign.isEmpty()) {
            throw new DevCertsException(dir + " contains files that are not development credentials (" + foreign
                    + "); move them so that they are not overwritten, or choose another directory");
        }
    }
}
