package io.rollcall.client;

import io.grpc.ClientInterceptor;
import io.rollcall.client.internal.connection.CallLimits;
import io.rollcall.client.internal.connection.ChannelPool;
import io.rollcall.client.internal.connection.CredentialSource;
import io.rollcall.client.internal.connection.Dialer;
import io.rollcall.client.internal.connection.GatewayChannel;
import io.rollcall.client.internal.connection.GuardedInterceptor;
import io.rollcall.client.internal.connection.PlaintextDialer;
import io.rollcall.client.internal.connection.Target;
import io.rollcall.client.internal.connection.TargetOrder;
import io.rollcall.client.internal.connection.TlsDialer;
import io.rollcall.client.internal.credentials.BearerToken;
import io.rollcall.client.internal.credentials.ReloadingSupplier;
import io.rollcall.client.internal.credentials.SpiffeId;
import io.rollcall.client.internal.credentials.SuppliedToken;
import io.rollcall.client.internal.credentials.TlsMaterial;
import io.rollcall.client.internal.enrollment.DefaultDirectories;
import io.rollcall.client.internal.enrollment.EnrolledDialer;
import io.rollcall.client.internal.enrollment.Enrollment;
import io.rollcall.client.internal.enrollment.EnrollmentDirectory;
import io.rollcall.client.internal.enrollment.EnrollmentOptions;
import io.rollcall.client.internal.enrollment.EnrollmentState;
import io.rollcall.client.internal.enrollment.Renewer;
import io.rollcall.client.internal.enrollment.RevocationFile;
import io.rollcall.client.internal.enrollment.UpdateCheck;
import io.rollcall.protocol.JoinToken;
import io.rollcall.text.InputText;
import io.rollcall.text.PastedSecrets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Builds a {@link GatewayClient}. Not thread-safe.
 *
 * <p>Unless credentials are set, the client uses two environment variables, and needs no other setting. It
 * {@linkplain #enroll(String, Path) enrolls} with the join token in {@code ROLLCALL_JOIN_TOKEN}, and keeps its
 * credentials in the directory that {@code ROLLCALL_CREDENTIALS} names. If the credentials are not from an enrollment
 * and no target is set, it reads the comma-separated addresses in {@code ROLLCALL_TARGET}.
 *
 * <p>A join token alone is enough. The process then enrolls as an ephemeral node, which uses the token once, and keeps
 * the credentials in a temporary directory until the JVM exits. A client with a {@link #nodeId} uses a fixed directory
 * under {@code ~/.rollcall} instead, so that it can run again. A process that is killed cannot delete its temporary
 * directory, whose name starts with {@code rollcall-node-}.
 *
 * <p>A member with a disk must name a directory, and so must a node whose join token was created for one identity. The
 * directory's file system must support symbolic links.
 */
public final class GatewayClientBuilder {
    private static final String CREDENTIALS_VARIABLE = "ROLLCALL_CREDENTIALS";
    private static final String TARGET_VARIABLE = "ROLLCALL_TARGET";
    private static final String TOKEN_VARIABLE = "ROLLCALL_JOIN_TOKEN";

    private final Function<String, @Nullable String> environment;
    private OptionalInt requiredNodeId = OptionalInt.empty();
    private List<Target> targets = List.of();
    private @Nullable NodeCredentials credentials;
    private @Nullable KeyStoreCredentials keyStore;
    private @Nullable Callable<String> tokenSupplier;
    private @Nullable JoinRequest joinRequest;
    private Optional<String> machineName = Optional.empty();
    private boolean replacesCredentials;
    private boolean hasDisk;
    private @Nullable String serverName;
    private OptionalInt plaintextNodeId = OptionalInt.empty();
    private CallLimits limits = CallLimits.DEFAULT;
    private final List<ClientInterceptor> interceptors = new ArrayList<>();

    private record JoinRequest(JoinToken token, Optional<Path> directory, Optional<Path> kubernetesToken) {}

    GatewayClientBuilder(Function<String, @Nullable String> environment) {
        this.environment = environment;
    }

    /**
     * Sets the gateway's address as {@code host:port}. An IPv6 address must be in brackets. The default port is 8090.
     */
    public GatewayClientBuilder target(String target) {
        return targets(List.of(target));
    }

    /**
     * Sets several gateway addresses, all of which must serve the same registry (the same stored data). To spread the
     * load, each client orders the addresses by a hash of the identity in the client's certificate. When an address
     * fails, the client fails over to the next one. After about five minutes, the client returns to its first choice if
     * that address has recovered.
     */
    public GatewayClientBuilder targets(List<String> targets) {
        this.targets = parse(targets);
        return this;
    }

    private static List<Target> parse(List<String> targets) {
        return targets.stream().map(Target::parse).distinct().toList();
    }

    /**
     * Makes {@link #build} enroll the directory with a join token. Once the directory is enrolled, the token is used
     * again only if the gateway no longer knows the node's key, or the key has expired. An application can therefore
     * pass the same join token at every start, even after the token has expired. The client renews the credentials
     * automatically, and needs no {@link #target}.
     *
     * @param directory where the key and the credentials are stored. It is created if it does not exist.
     * @throws IllegalArgumentException if the text is not a join token with a secret
     */
    public GatewayClientBuilder enroll(String joinToken, Path directory) {
        return enroll(joinToken, Optional.of(directory), Optional.empty());
    }

    /**
     * Enrolls a Kubernetes pod, in the same way as {@link #enroll(String, Path)}.
     *
     * @param joinToken the namespace's join token for pods, which has no secret
     * @param kubernetesToken the file with the pod's service account token
     */
    public GatewayClientBuilder enroll(String joinToken, Path directory, Path kubernetesToken) {
        return enroll(joinToken, Optional.of(directory), Optional.of(kubernetesToken));
    }

    private GatewayClientBuilder enroll(String joinToken, Optional<Path> directory, Optional<Path> kubernetesToken) {
        this.joinRequest = new JoinRequest(Enrollment.parse(joinToken, kubernetesToken), directory, kubernetesToken);
        this.credentials = null;
        this.keyStore = null;
        return this;
    }

    /**
     * Sets the machine's name, which the gateway stores at the enrollment as a label, without verifying it. The default
     * is the host name. {@link #build} throws {@link IllegalArgumentException} unless the name has the form of a host
     * name.
     */
    public GatewayClientBuilder machineName(String name) {
        this.machineName = Optional.of(name);
        return this;
    }

    /**
     * Requires the client to have this node ID. Use it for a node whose ID is already fixed, such as a legacy node. If
     * the directory is not enrolled yet, the enrollment requests this ID, and the join token must permit it.
     * {@link #build} throws {@link CredentialsException} if the credentials are another node's.
     *
     * @param nodeId 0 or more
     */
    public GatewayClientBuilder nodeId(int nodeId) {
        this.requiredNodeId = checked(nodeId);
        return this;
    }

    /**
     * Declares whether the node will join with an {@link EpochFile}. Such a member must keep its ID (E6). {@link #build}
     * then refuses to enroll without a named directory, or with a join token for ephemeral nodes, and leaves the token
     * unused. Without this declaration, the mistake is detected only when the node joins. The default is false.
     */
    public GatewayClientBuilder hasDisk(boolean hasDisk) {
        this.hasDisk = hasDisk;
        return this;
    }

    private static OptionalInt checked(int nodeId) {
        if (nodeId < 0) {
            throw new IllegalArgumentException("nodeId: " + nodeId + " (expected: 0 to 2147483647)");
        }
        return OptionalInt.of(nodeId);
    }

    /**
     * Sets whether an enrollment may overwrite credentials that were issued by a gateway with a different CA than the
     * one in the join token. That is needed after the gateway was reinstalled. The default is false.
     */
    public GatewayClientBuilder replaceCredentials(boolean replace) {
        this.replacesCredentials = replace;
        return this;
    }

    /**
     * Applies settings from a framework's configuration. A blank value counts as absent.
     *
     * <ul>
     *   <li>{@code credentials}: the credentials directory. If it is absent, {@code ROLLCALL_CREDENTIALS} and
     *       {@code ROLLCALL_JOIN_TOKEN} are the defaults for it and for {@code join-token}.
     *   <li>{@code targets}: the gateway addresses, separated by commas. Optional for an enrolled directory.
     *   <li>{@code server-name}: see {@link #serverName}.
     *   <li>{@code join-token} and {@code kubernetes-token-file}: see {@link #enroll(String, Path, Path)}.
     * </ul>
     *
     * @param settings returns the value of a setting by its name, or null if it is not set
     * @throws IllegalArgumentException if a setting is missing or invalid
     */
    public GatewayClientBuilder settings(Function<String, @Nullable String> settings) {
        Function<String, Optional<String>> find = name -> InputText.variable(name, settings.apply(name));
        Optional<String> explicit = find.apply("credentials");
        Optional<Path> directory =
                explicit.or(() -> variable(CREDENTIALS_VARIABLE)).map(Path::of);
        find.apply("targets").map(GatewayClientBuilder::split).ifPresent(this::targets);
        find.apply("server-name").ifPresent(this::serverName);
        Optional<Path> kubernetesToken = find.apply("kubernetes-token-file").map(Path::of);
        Optional<String> joinToken =
                find.apply("join-token").or(() -> explicit.isEmpty() ? variable(TOKEN_VARIABLE) : Optional.empty());
        if (joinToken.isEmpty() && kubernetesToken.isPresent()) {
            throw new IllegalArgumentException("join-token: missing (kubernetes-token-file is set, which requires it)");
        }
        if (kubernetesToken.isPresent() && !Files.exists(kubernetesToken.get())) {
            throw new IllegalArgumentException("kubernetes-token-file: " + PastedSecrets.NO_SUCH_FILE);
        }
        if (joinToken.isPresent()) {
            return enroll(joinToken.get(), directory, kubernetesToken);
        }
        return credentials(NodeCredentials.fromDirectory(directory.orElseThrow(() -> new IllegalArgumentException(
                "credentials: missing (expected: the directory with the node's Rollcall credentials, here or in "
                        + CREDENTIALS_VARIABLE + ", or a join token in " + TOKEN_VARIABLE + ")"))));
    }

    private static List<String> split(String list) {
        return List.of(list.split("\\s*,\\s*", -1));
    }

    private Optional<String> variable(String name) {
        return InputText.variable(name, environment.apply(name));
    }

    /**
     * Sets the client's credential files. If they are in an enrolled directory, the client renews them automatically.
     * Unless {@linkplain #targets(List) targets} are set, it then also connects to the gateway addresses that the
     * latest renewal returned.
     */
    public GatewayClientBuilder credentials(NodeCredentials credentials) {
        this.credentials = credentials;
        this.keyStore = null;
        this.joinRequest = null;
        return this;
    }

    /** Sets the client's key, certificate and CAs. The client then needs a {@link #tokenSupplier}. */
    public GatewayClientBuilder credentials(KeyStoreCredentials credentials) {
        this.keyStore = credentials;
        this.credentials = null;
        this.joinRequest = null;
        return this;
    }

    /**
     * Obtains the tokens from the application, instead of from a file. An enrolled node has its tokens from the gateway,
     * and never calls the supplier.
     *
     * <p>{@link #build} calls the supplier once, and fails if it does. A background thread calls it again when half of
     * the token's remaining lifetime has passed, and at most every five seconds while the gateway refuses the token. If
     * such a call fails, the client logs that, keeps the previous token, and retries within five seconds.
     *
     * @param supplier returns a signed JWT, which may be the previous one. It may block, but needs a timeout, because a
     *     client calls it from only one thread at a time.
     */
    public GatewayClientBuilder tokenSupplier(Callable<String> supplier) {
        this.tokenSupplier = supplier;
        return this;
    }

    /**
     * Sets the host name that the gateway's certificate must contain. This is needed only if that name differs from the
     * host in the gateway's address.
     */
    public GatewayClientBuilder serverName(String serverName) {
        this.serverName = serverName;
        return this;
    }

    /**
     * Sets the total time allowed for each call or heartbeat, including retries at other addresses. The time is divided
     * among the gateway addresses. If one address does not respond within its part, the call is also sent to the next
     * address. The range is 100 ms to 5 min, and the default is 10 s.
     */
    public GatewayClientBuilder deadline(Duration deadline) {
        this.limits = new CallLimits(deadline, limits.maxMessageBytes());
        return this;
    }

    /** Sets the maximum size of a response. The range is 1 KiB to 256 MiB, and the default is 16 MiB. */
    public GatewayClientBuilder maxMessageBytes(int bytes) {
        this.limits = new CallLimits(limits.deadline(), bytes);
        return this;
    }

    /**
     * Adds an interceptor to all calls and streams, for example for metrics or tracing. Interceptors never see the
     * token. To collect metrics with Micrometer, pass {@code new MetricCollectingClientInterceptor(registry)}, which is
     * in Micrometer's {@code binder.grpc} package.
     */
    public GatewayClientBuilder intercept(ClientInterceptor interceptor) {
        interceptors.add(new GuardedInterceptor(interceptor));
        return this;
    }

    /**
     * Connects in plaintext as node {@code nodeId}, without a certificate or token. This is intended for tests against
     * a {@code FakeGateway}. Every target must be a loopback address.
     */
    public GatewayClientBuilder plaintextForTests(int nodeId) {
        this.plaintextNodeId = checked(nodeId);
        return this;
    }

    /**
     * Reads the credential files and builds the client, which connects when it makes its first call.
     *
     * <p>This method can block for about twice the {@link #deadline}: once to enroll with a join token, and once to
     * renew expired credentials or repair the directory. If no gateway responds but the credentials are readable, the
     * client is still built, and its calls fail as in any other outage.
     *
     * @throws CredentialsException if a file cannot be used, the token supplier fails, or the node needs a named directory
     * @throws EnrollmentException if the enrollment fails, or a renewal fails permanently
     * @throws IllegalArgumentException if {@code ROLLCALL_JOIN_TOKEN} is used, but is not a join token with a secret
     * @throws IllegalStateException if no credentials are set, if a key store has no token supplier, or if there is no
     *     target and the credentials are not in an enrolled directory
     */
    public GatewayClient build() {
        boolean isConfigured =
                credentials != null || keyStore != null || joinRequest != null || plaintextNodeId.isPresent();
        if (!isConfigured
                && variable(CREDENTIALS_VARIABLE)
                        .or(() -> variable(TOKEN_VARIABLE))
                        .isPresent()) {
            settings(_ -> ""); // Absent settings come from the environment.
        }
        GatewayClient client = create();
        if (requiredNodeId.isPresent() && !requiredNodeId.equals(client.nodeId())) {
            client.close();
            throw new CredentialsException("the credentials are not those of node " + requiredNodeId.getAsInt()
                    + "; give each node its own directory, such as an empty one that it enrolls with a join token");
        }
        return client;
    }

    private GatewayClient create() {
        NodeCredentials files = joinRequest == null ? credentials : obtainCredentials(joinRequest);
        Optional<EnrollmentDirectory> enrolled = Optional.ofNullable(files).flatMap(EnrollmentDirectory::containing);
        if (plaintextNodeId.isPresent()) {
            return plaintext(plaintextNodeId.getAsInt(), requireTargets());
        }
        if (files != null && enrolled.isPresent()) {
            return renewing(enrolled.get(), files, readerOf(dialerFactory(), null));
        }
        List<Target> addresses = requireTargets();
        if (files == null && keyStore == null) {
            throw new IllegalStateException("no credentials are set; set them in the builder, or set " + TOKEN_VARIABLE
                    + " or " + CREDENTIALS_VARIABLE);
        }
        SuppliedToken token = tokenSupplier == null ? null : new SuppliedToken(tokenSupplier);
        GatewayClient client = files == null
                ? withKeyStore(Objects.requireNonNull(keyStore), token, addresses)
                : withFiles(files, token, addresses);
        if (token != null) {
            token.start();
        }
        return client;
    }

    private List<Target> requireTargets() {
        return !targets.isEmpty()
                ? targets
                : variable(TARGET_VARIABLE)
                        .map(list -> parse(split(list)))
                        .orElseThrow(() -> new IllegalStateException(
                                "no target is set (expected: at least one host:port" + " in the builder or in "
                                        + TARGET_VARIABLE + ", an enrolled directory, or " + TOKEN_VARIABLE + ")"));
    }

    /** Returns a factory that later changes to this builder do not affect. */
    private BiFunction<TlsMaterial, BearerToken, TlsDialer> dialerFactory() {
        String server = serverName;
        CallLimits callLimits = limits;
        List<ClientInterceptor> callInterceptors = List.copyOf(interceptors);
        return (material, token) -> new TlsDialer(material, token, server, callLimits, callInterceptors);
    }

    private static Function<NodeCredentials, TlsDialer> readerOf(
            BiFunction<TlsMaterial, BearerToken, TlsDialer> factory, @Nullable SuppliedToken supplied) {
        return files -> {
            TlsMaterial material = TlsMaterial.read(files);
            SpiffeId.of(material.certificate(), files.certificate()); // Report a wrong certificate before its token.
            return factory.apply(
                    material,
                    supplied == null ? BearerToken.read(files.token(), material.certificate()) : supplied.bearer());
        };
    }

    private GatewayClient withKeyStore(
            KeyStoreCredentials store, @Nullable SuppliedToken token, List<Target> addresses) {
        if (token == null) {
            throw new IllegalStateException("credentials from a key store have no token; set a tokenSupplier");
        }
        TlsDialer dialer = dialerFactory().apply(store.material(), token.bearer());
        ChannelPool pool = pool(addresses, dialer.identity(), () -> List.of(token.stamp()), () -> dialer);
        var source = new CredentialSource(() -> true, token::close);
        return new GatewayClient(dialer.identity(), pool, limits, source, _ -> PeerTls.of(store, dialer));
    }

    private GatewayClient withFiles(NodeCredentials files, @Nullable SuppliedToken token, List<Target> addresses) {
        Function<NodeCredentials, TlsDialer> reader = readerOf(dialerFactory(), token);
        TlsDialer first = reader.apply(files);
        SpiffeId identity = first.identity();
        Supplier<TlsDialer> latest = reloading(files, () -> reader.apply(files).requireIdentity(identity));
        AtomicReference<TlsDialer> active = new AtomicReference<>(first);
        Supplier<TlsDialer> dialers = () -> active.updateAndGet(current -> preferValid(latest.get(), current));
        Supplier<List<String>> stamps = token == null
                ? () -> stampsOf(files)
                : () -> List.of(stampsOf(files).toString(), token.stamp());
        return new GatewayClient(
                identity,
                pool(addresses, identity, stamps, dialers::get),
                limits,
                sourceOf(files, token == null ? () -> {} : token::close),
                _ -> PeerTls.read(files.certificate(), dialers));
    }

    private NodeCredentials obtainCredentials(JoinRequest request) {
        var options = new EnrollmentOptions(
                request.kubernetesToken(), machineName, replacesCredentials, requiredNodeId, hasDisk);
        Path directory =
                request.directory().orElseGet(() -> DefaultDirectories.choose(request.token(), options, environment));
        Enrollment.in(directory, limits.deadline()).enroll(request.token(), options, targets);
        return NodeCredentials.fromDirectory(directory, directory.resolve(EnrollmentDirectory.GATEWAY_CA));
    }

    /**
     * Keeps the current certificate if it is valid and the newly loaded one is not. The choice is repeated each time
     * the credentials are used, because a certificate that is not valid yet becomes valid without any change to its
     * file.
     */
    private static TlsDialer preferValid(TlsDialer latest, TlsDialer current) {
        return latest.invalidity().isPresent() && current.invalidity().isEmpty() ? current : latest;
    }

    /**
     * Builds a client that renews the credentials in its enrolled directory. An expired certificate is not an error
     * here, because a renewal replaces it.
     */
    private GatewayClient renewing(
            EnrollmentDirectory directory, NodeCredentials files, Function<NodeCredentials, TlsDialer> reader) {
        List<Target> explicit = targets;
        Renewer renewer = Enrollment.in(directory.path(), limits.deadline()).clientRenewer(explicit);
        renewer.renewIfInvalid();
        SpiffeId identity = reader.apply(renewer.state().files()).identity();
        List<Target> addresses = targets.isEmpty() ? parse(renewer.state().targets()) : targets;
        Supplier<EnrolledDialer> dialers = reloading(files, () -> {
            EnrollmentState state = directory.state();
            NodeCredentials issued = NodeCredentials.of(
                    state.files().certificate(),
                    files.key(),
                    files.caCertificates(),
                    state.files().token());
            List<Target> announced =
                    explicit.isEmpty() ? TargetOrder.order(parse(state.targets()), identity.uri()) : List.of();
            return new EnrolledDialer(reader.apply(issued).requireIdentity(identity), state, announced, renewer);
        });
        ChannelPool pool = pool(addresses, identity, () -> stampsOf(files), dialers::get);
        // Reconnect after each renewal. A client notices new files only when it makes a call, and a client with just an
        // idle watch makes none.
        renewer.start(_ -> pool.reconnectIfCredentialsChanged(), false);
        RevocationFile revocations = new RevocationFile(directory.path());
        AtomicBoolean needsFetch = new AtomicBoolean(true);
        Function<GatewayClient, PeerTls> peerTls = owner -> {
            if (needsFetch.getAndSet(false)) {
                revocations.fetch(owner);
            }
            return PeerTls.read(files.certificate(), () -> dialers.get().tls());
        };
        GatewayClient client = new GatewayClient(identity, pool, limits, sourceOf(files, renewer::close), peerTls);
        UpdateCheck updates =
                renewer.checkForUpdates(revocations, (state, sha256) -> UpdateCheck.report(client, state, sha256));
        GatewayChannel.contextOf(client.channel()).setUpdateChecks(updates);
        return client;
    }

    /**
     * Returns a supplier that caches the result of {@code reader}, and calls it again when the certificate, key or CA
     * file has changed.
     */
    private static <T> Supplier<T> reloading(NodeCredentials files, Supplier<T> reader) {
        return new ReloadingSupplier<>(
                List.of(files.certificate(), files.key(), files.caCertificates()), List.of(files.token()), reader);
    }

    /** One missing file may just be being replaced, so the credentials are gone only if both are missing. */
    private static CredentialSource sourceOf(NodeCredentials files, Runnable stopRenewals) {
        return new CredentialSource(() -> Files.exists(files.key()) || Files.exists(files.certificate()), stopRenewals);
    }

    private static List<String> stampsOf(NodeCredentials files) {
        return ReloadingSupplier.stampsOf(
                List.of(files.certificate(), files.key(), files.caCertificates(), files.token()));
    }

    private static ChannelPool pool(
            List<Target> targets, SpiffeId identity, Supplier<List<String>> stamps, Supplier<Dialer> dialers) {
        return new ChannelPool(TargetOrder.order(targets, identity.uri()), dialers, stamps, new SecureRandom());
    }

    private GatewayClient plaintext(int nodeId, List<Target> addresses) {
        SpiffeId identity = new SpiffeId("spiffe://test/ns/test/node/" + nodeId, "test", OptionalInt.of(nodeId), false);
        Dialer dialer = new PlaintextDialer(limits, List.copyOf(interceptors));
        addresses.forEach(Target::requireLoopback);
        return new GatewayClient(identity, pool(addresses, identity, List::of, () -> dialer), limits);
    }
}
