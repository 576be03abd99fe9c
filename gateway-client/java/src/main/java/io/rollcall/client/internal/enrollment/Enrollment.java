package io.rollcall.client.internal.enrollment;

import static io.rollcall.client.internal.enrollment.EnrollmentFailures.permanent;

import io.rollcall.client.CredentialsException;
import io.rollcall.client.EnrollmentException;
import io.rollcall.client.internal.concurrent.Backoff;
import io.rollcall.client.internal.concurrent.SystemScheduler;
import io.rollcall.client.internal.connection.CallLimits;
import io.rollcall.client.internal.connection.Target;
import io.rollcall.net.Host;
import io.rollcall.net.HostPort;
import io.rollcall.protocol.JoinToken;
import io.rollcall.protocol.KeyFingerprint;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Obtains a node's credentials with a join token, stores them in a directory, and renews them. An application does not
 * use this class, but calls {@code GatewayClientBuilder.enroll}, and its client then renews the credentials.
 *
 * <p>Thread-safe. Several processes may use the same directory. Methods throw {@link EnrollmentException} if a request
 * fails or the directory cannot be written, and {@link CredentialsException} if a file cannot be read.
 */
public final class Enrollment {
    private static final Logger log = LoggerFactory.getLogger(Enrollment.class);
    private static final Duration MAX_BACKOFF = Duration.ofSeconds(5);

    /**
     * A retry starts only if at least this much time is left. A shorter attempt would time out, and that error would
     * hide the cause of the earlier failures.
     */
    private static final Duration MIN_RETRY_TIME = Duration.ofSeconds(1);

    /**
     * The maximum number of requests with which {@link #verify} checks that the gateway still accepts an enrolled
     * directory's key. A retry can help, because a load balancer may send it to another gateway. The limit is low,
     * because each retry delays the node's start if all gateways are down.
     */
    private static final int MAX_VERIFY_ATTEMPTS = 3;

    /**
     * How long a pod retries a token that is refused or empty. After its cluster has rotated the signing key, the
     * gateway needs up to ten seconds to fetch the new one, and refuses the token like any other that it cannot verify.
     */
    private static final Duration POD_TOKEN_RETRY_TIME = Duration.ofSeconds(20);

    /** The failures which show that an address does not lead to the gateway that issued the join token. */
    private static final Set<String> NO_GATEWAY =
            Set.of(EnrollmentFailures.UNREACHABLE, EnrollmentFailures.WRONG_PORT, EnrollmentFailures.UNTRUSTED_SERVER);
    /**
     * If a renewal is refused with one of these reasons, the directory enrolls again with the join token. An impostor
     * cannot cause that, because {@link EnrollmentPort} accepts a reason only from a verified gateway.
     */
    private static final Set<String> NEEDS_TOKEN = Set.of("not_enrolled", "key_expired");

    private final EnrollmentDirectory directory;
    private final Duration timeout;
    private final Clock clock;
    private final RandomGenerator random;
    private final EnrollmentWriter writer;
    private final EnrollmentPorts ports;

    Enrollment(Path directory, Duration timeout, Clock clock, RandomGenerator random) {
        this.directory = new EnrollmentDirectory(EnrollmentDirectory.absolute(directory));
        this.timeout = new CallLimits(timeout, CallLimits.DEFAULT.maxMessageBytes()).deadline();
        this.clock = clock;
        this.random = random;
        this.writer = new EnrollmentWriter(this.directory.path());
        this.ports = new EnrollmentPorts(clock, System::nanoTime, random);
    }

    /**
     * Returns an {@code Enrollment} that manages the credentials in the given directory. The directory need not exist
     * yet.
     *
     * @param timeout how long to wait for the gateways, from 100 ms to 5 min
     */
    public static Enrollment in(Path directory, Duration timeout) {
        return new Enrollment(directory, timeout, Clock.systemUTC(), new SecureRandom());
    }

    /** Returns the state after the latest renewal by any process, or empty if the directory is not enrolled. */
    public Optional<EnrollmentState> state() {
        return directory.isEnrolled() ? Optional.of(directory.state()) : Optional.empty();
    }

    /** Returns whether this process may write to the directory. If not, another process must renew it. */
    public boolean isWritable() {
        return writer.isWritable();
    }

    /** Calls {@link #enroll(String, EnrollmentOptions)} with the default options. */
    public EnrollmentState enroll(String joinToken) {
        return enroll(joinToken, EnrollmentOptions.DEFAULT).state();
    }

    /**
     * Makes sure that the directory is enrolled in the token's namespace. A new directory enrolls with the token. For a
     * directory that is already enrolled, this method only {@linkplain #verify verifies} that the gateway still accepts
     * its key.
     *
     * <p>If the gateway responds that the key is unknown or has expired, the directory enrolls again with the token,
     * and keeps its key and its identity. The gateway refuses this second enrollment if the key or the identity was
     * revoked, or if the key was replaced. If the gateway has given the identity to another key in the meantime, it
     * accepts only a token that was created for exactly this identity. An ephemeral node gets another ID instead,
     * unless it has requested an ID or has a disk.
     *
     * <p>An enrollment request that fails transiently is retried until the timeout. A failure changes no existing file,
     * and the call can be repeated.
     *
     * @throws IllegalArgumentException if the text is not a join token, or is the wrong kind of token. A pod needs a
     *     token without a secret, and every other caller needs one with a secret.
     */
    public EnrollmentResult enroll(String joinToken, EnrollmentOptions options) {
        return enroll(parse(joinToken, options.kubernetesToken()), options, List.of());
    }

    public static JoinToken parse(String joinToken, Optional<Path> kubernetesToken) {
        JoinToken token = JoinToken.parse(joinToken);
        if (token.secret().isPresent() == kubernetesToken.isPresent()) {
            throw new IllegalArgumentException(
                    kubernetesToken.isPresent()
                            ? "this join token has a secret, so it cannot be combined with a Kubernetes token"
                            : "this join token has no secret: it is incomplete, or it is for Kubernetes pods and"
                                    + " requires a service account token");
        }
        return token;
    }

    /**
     * Like {@link #enroll(String, EnrollmentOptions)}, with a parsed token.
     *
     * @param explicit the addresses of the gateways' node ports that the application has configured. To verify the key
     *     of a directory that is already enrolled, this method tries the enrollment port on these hosts, in addition to
     *     the addresses that are stored in the directory.
     */
    public EnrollmentResult enroll(JoinToken token, EnrollmentOptions options, List<Target> explicit) {
        EnrollmentState state = state().orElse(null);
        if (state == null) {
            return options.nodeId().isPresent() && token.secret().isPresent()
                    ? enrollAs(options.nodeId().getAsInt(), token, options)
                    : useToken(token, options, Optional.empty(), false);
        }
        String enrolled = "is enrolled as " + state.identity() + " of namespace " + state.namespace();
        // An enrolled directory must not move to another namespace, because it would keep its key. The new namespace
        // would accept that key even if the old namespace has revoked it.
        if (!state.namespace().equals(token.namespace())) {
            throw inUse(enrolled + ", but the join token is for " + token.namespace() + "; choose an empty directory");
        }
        // Nothing depends on the ID of an ephemeral node. It may therefore start over by itself if it was away for so
        // long that another machine has its ID, or that the gateway has another CA.
        boolean mayStartOver = options.acceptsAnyId() && state.isEphemeral();
        if (!isForAnotherGateway(token, state, options)) {
            try {
                return verify(state, options, addresses(state, List.of(), explicit), token.addresses());
            } catch (EnrollmentException e) {
                if (!NEEDS_TOKEN.contains(e.reason())) {
                    throw e;
                }
                log.info("Enrolling {} again, because its renewal was refused ({})", directory.path(), e.reason());
            }
        } else if (!options.replace() && !mayStartOver) {
            throw inUse(enrolled + ", but the join token is for a gateway with another CA, as after a"
                    + " reinstallation; to replace the credentials, run 'rollcall enroll --replace' with this token");
        }
        return useToken(token, options, Optional.of(state.identity()), mayStartOver);
    }

    private EnrollmentResult enrollAs(int nodeId, JoinToken token, EnrollmentOptions options) {
        try {
            return useToken(token, options, Optional.of("node/" + nodeId), false);
        } catch (EnrollmentException e) {
            // The gateway's messages for these two refusals assume a directory that has been enrolled before. This
            // directory is new, so explain instead why the requested node ID is not available.
            String cause = switch (e.reason()) {
                case "key_in_use" ->
                    "the join token does not permit that ID" + (options.hasDisk() ? " for a member with a disk" : "");
                case "identity_in_use" -> "another key has that ID";
                default -> throw e;
            };
            String message = "cannot enroll as node " + nodeId + ", because " + cause + "; use another node ID, or a"
                    + " token from 'rollcall join-token create " + token.namespace() + " --node-id " + nodeId
                    + "', which locks out any previous holder";
            throw new EnrollmentException(e.reason(), false, message, e);
        }
    }

    /**
     * Returns whether the join token is from a different gateway than the one that enrolled the directory, as after a
     * reinstallation.
     *
     * <p>A token contains the fingerprint of its gateway's CA. It is not enough that the directory has no CA with that
     * fingerprint: the token may simply predate a CA rotation, and such a token must not prevent the node from
     * restarting. This method therefore also checks that a gateway at one of the token's addresses really has that CA.
     */
    private boolean isForAnotherGateway(JoinToken token, EnrollmentState state, EnrollmentOptions options) {
        boolean isOwnToken = token.secret().isPresent() && state.joinTokenId().equals(tokenId(token));
        if (isOwnToken
                || directory.gatewayCas().stream()
                        .anyMatch(ca -> KeyFingerprint.of(ca.getPublicKey()).equals(token.pin()))) {
            return false;
        }
        try {
            ports.send(token.addresses(), List.of(), timeout, (port, share) -> port.fetchCa(token.pin(), share));
            return true;
        } catch (EnrollmentException e) {
            log.info("The join token leads to no gateway: {}", e.getMessage());
            return options.replace();
        }
    }

    private static Optional<String> tokenId(JoinToken token) {
        return token.secret().map(JoinToken.Secret::id);
    }

    /**
     * Checks that the gateway still accepts the directory's key, by requesting new credentials. They are installed only
     * if the present ones are outdated or due for renewal. A transient failure is returned in the result instead of
     * being thrown, so that an enrolled node can start while the gateways are down.
     */
    public EnrollmentResult verify() {
        EnrollmentState state = requireState();
        return verify(state, EnrollmentOptions.DEFAULT, addresses(state, List.of(), List.of()), List.of());
    }

    private EnrollmentResult verify(
            EnrollmentState state, EnrollmentOptions options, List<HostPort> addresses, List<HostPort> fallbacks) {
        // If the options name a file with the pod's service account token, prefer it to the path that was stored at the
        // enrollment. The pod may now mount its token elsewhere.
        Optional<Path> podToken = state.kubernetesToken().map(options.kubernetesToken()::orElse);
        try {
            EnrollmentReply reply = withRetries(
                    MAX_VERIFY_ATTEMPTS,
                    remaining -> requestRenewal(state, podToken, addresses, fallbacks, !isWritable(), remaining));
            if (isWritable()
                    && (reply.supersedes(state, clock.instant()) || !podToken.equals(state.kubernetesToken()))) {
                install(reply, state.joinTokenId(), podToken);
            } else if (isWritable()) {
                reply.revocations().ifPresent(new RevocationFile(directory.path())::store);
            }
            return new EnrollmentResult(directory.state(), false, Optional.empty());
        } catch (EnrollmentException e) {
            if (!e.isTransient()) {
                throw e;
            }
            log.warn("Cannot verify that {} can still renew: {}", directory.path(), e.getMessage());
            return new EnrollmentResult(state, false, Optional.of(e));
        }
    }

    /**
     * Enrolls with the join token. If the directory already has a key, this method reuses it. Because the key never
     * changes, one atomic rename can replace the old credentials, and the same request can be repeated after a crash.
     * With a new key, the gateway also could not recognize a machine whose key it has revoked.
     */
    private EnrollmentResult useToken(
            JoinToken token, EnrollmentOptions options, Optional<String> identity, boolean acceptsAnyId) {
        directory.foreignFile().ifPresent(file -> {
            throw inUse(
                    "contains " + file.getFileName() + " from other credentials, so a join token cannot enroll it. To"
                            + " use those credentials, pass no join token, and unset ROLLCALL_JOIN_TOKEN. To enroll, choose an"
                            + " empty directory");
        });
        writer.createKey();
        EnrollmentReply reply = requestUntilTimeout(
                token, options, new IdentityClaim(identity, acceptsAnyId, mustBeEphemeral(options)));
        if (!acceptsAnyId) {
            identity.ifPresent(reply::requireIdentity);
        }
        install(reply, tokenId(token), options.kubernetesToken());
        return new EnrollmentResult(directory.state(), true, Optional.empty());
    }

    private void install(EnrollmentReply reply, Optional<String> joinTokenId, Optional<Path> podToken) {
        // Store the list first, so that a new node never has credentials without it.
        reply.revocations().ifPresent(new RevocationFile(directory.path())::store);
        writer.publish(reply.files(joinTokenId, podToken));
    }

    private Optional<Boolean> mustBeEphemeral(EnrollmentOptions options) {
        if (DefaultDirectories.isTemporary(directory.path())) {
            return Optional.of(true);
        }
        return options.hasDisk() ? Optional.of(false) : Optional.empty();
    }

    private EnrollmentException inUse(String problem) {
        return permanent(EnrollmentFailures.DIRECTORY_IN_USE, directory.path() + " " + problem);
    }

    /**
     * Sends the enrollment request, and retries it until the timeout.
     *
     * <p>The request needs the gateway's CA certificate, which is downloaded on a separate connection, but only once
     * per address. If every attempt opened two connections, a round-robin load balancer with two gateways would send
     * every download to one gateway, and every enrollment request to the other, even if that one is failing.
     *
     * <p>A certificate from one address is not used for another. The token's fingerprint covers only the CA's key, so a
     * server could have altered the rest of the certificate.
     */
    private EnrollmentReply requestUntilTimeout(JoinToken token, EnrollmentOptions options, IdentityClaim claim) {
        Map<HostPort, X509Certificate> cas = new HashMap<>();
        try {
            return withRetries(Integer.MAX_VALUE, remaining -> {
                EnrollmentRequest request = EnrollmentRequest.enrollment(directory.signingKey(), token, options, claim);
                return ports.send(token.addresses(), List.of(), remaining, (port, share) -> {
                    X509Certificate ca = cas.computeIfAbsent(port.address(), _ -> port.fetchCa(token.pin(), share));
                    return port.send(request, List.of(ca), "the join token", share);
                });
            });
        } catch (EnrollmentException e) {
            throw explainAddresses(token, explainRotation(token, e));
        }
    }

    /**
     * Retries transient failures and refusals of a pod's token with backoff, at most until the timeout.
     *
     * @param attempt receives the remaining time
     */
    private <T> T withRetries(int maxAttempts, Function<Duration, T> attempt) {
        Backoff backoff = new Backoff(random);
        long start = System.nanoTime();
        for (int attempts = 1; ; attempts++) {
            try {
                return attempt.apply(timeout.minusNanos(System.nanoTime() - start));
            } catch (EnrollmentException e) {
                Duration pause = backoff.next(MAX_BACKOFF);
                Duration elapsed = Duration.ofNanos(System.nanoTime() - start);
                boolean mayRetry = e.reason().equals(EnrollmentFailures.KUBERNETES_TOKEN_REFUSED)
                        ? elapsed.plus(pause).compareTo(POD_TOKEN_RETRY_TIME) < 0
                        : e.isTransient() && attempts < maxAttempts;
                if (!mayRetry || elapsed.plus(pause).plus(MIN_RETRY_TIME).compareTo(timeout) >= 0) {
                    throw e;
                }
                try {
                    Thread.sleep(pause);
                } catch (InterruptedException interrupted) {
                    Thread.currentThread().interrupt();
                    throw e;
                }
            }
        }
    }

    /**
     * Adds advice if the gateway's CA does not match the fingerprint in the join token. The fingerprint is that of the
     * CA at the time when the token was created, so a token stops working after a CA rotation. That mainly affects the
     * token for pods, which is kept for years.
     */
    private static EnrollmentException explainRotation(JoinToken token, EnrollmentException failure) {
        if (!failure.reason().equals(EnrollmentFailures.UNTRUSTED_SERVER)) {
            return failure;
        }
        String command = token.secret().isPresent() ? "join-token create" : "namespace show";
        return new EnrollmentException(
                failure.reason(),
                failure.isTransient(),
                "the join token cannot verify the gateway. If the gateway's CA has been rotated, use the new token from"
                        + " 'rollcall " + command + " " + token.namespace() + "'. Otherwise: " + failure.getMessage(),
                failure);
    }

    /**
     * Replaces the advice for an enrolled directory with advice on the join token's addresses, if no gateway was found
     * at them. A token with only loopback addresses works only on the gateway's machine. A transient failure stays
     * transient, because the gateway may still be starting.
     */
    private static EnrollmentException explainAddresses(JoinToken token, EnrollmentException failure) {
        String message = String.valueOf(failure.getMessage()).replace(EnrollmentPort.IF_MOVED, "");
        boolean isLoopback = token.addresses().stream().map(HostPort::host).allMatch(Host::isLoopback);
        if (isLoopback && NO_GATEWAY.contains(failure.reason())) {
            message =
                    "the join token has only loopback addresses, so it works only on the gateway's machine. For another"
                            + " machine, add the gateway's host name to its setting public-addresses (and to"
                            + " enroll-addresses, if set), check that host is 0.0.0.0, and create a new join token. On"
                            + " this machine: " + message;
        } else if (failure.reason().equals(EnrollmentFailures.UNREACHABLE)) {
            message +=
                    "; if this machine reaches the gateway at another address, as through an SSH tunnel, add that address to"
                            + " the gateway's public-addresses (and to enroll-addresses, if set), and create a new join token";
        }
        return message.equals(failure.getMessage())
                ? failure
                : new EnrollmentException(failure.reason(), failure.isTransient(), message, failure);
    }

    /**
     * Renews the credentials now, even if they have expired, and replaces the files atomically. The server must have a
     * certificate from a CA in the directory's {@code ca.pem}. Transient failures are retried until the timeout.
     *
     * @param addresses the enrollment ports as {@code host} or {@code host:port}, or none to use the stored addresses.
     *     The default port is that of the first stored address.
     */
    public EnrollmentState renewAt(List<String> addresses) {
        EnrollmentState state = requireState();
        List<HostPort> all = addresses(state, addresses, List.of());
        return withRetries(Integer.MAX_VALUE, remaining -> renew(state, all, false, remaining));
    }

    private EnrollmentState renew(
            EnrollmentState state, List<HostPort> addresses, boolean isProvisional, Duration limit) {
        writer.requireWritable();
        state.damage().ifPresent(damage -> log.warn("Repairing {}: {}", directory.path(), damage));
        EnrollmentReply reply =
                requestRenewal(state, state.kubernetesToken(), addresses, List.of(), isProvisional, limit);
        install(reply, state.joinTokenId(), state.kubernetesToken());
        return directory.state();
    }

    /** Checks that a renewal would succeed, by requesting credentials and discarding them. */
    public void checkRenewal() {
        EnrollmentState state = requireState();
        requestRenewal(
                state, state.kubernetesToken(), addresses(state, List.of(), List.of()), List.of(), true, timeout);
    }

    /**
     * Returns the addresses at which to request a renewal. These are the {@code given} addresses or, if there are none,
     * the ones stored in the directory. The hosts of the client's configured {@code targets} are added, in case the
     * stored addresses no longer exist.
     */
    private static List<HostPort> addresses(EnrollmentState state, List<String> given, List<Target> targets) {
        int port = HostPort.parse(state.enrollAddresses().getFirst(), JoinToken.DEFAULT_PORT)
                .port();
        return Stream.concat(
                        (given.isEmpty() ? state.enrollAddresses() : given)
                                .stream().map(text -> HostPort.parse(text, port)),
                        targets.stream().map(target -> new HostPort(target.host(), port)))
                .distinct()
                .toList();
    }

    /**
     * Requests new credentials, without installing them.
     *
     * @param isProvisional true if the node may not start to use the new credentials right away. The gateway then
     *     assumes that the node still has the old gateway addresses and CAs, until an {@link UpdateCheck} reports the
     *     new ones.
     */
    private EnrollmentReply requestRenewal(
            EnrollmentState state,
            Optional<Path> podToken,
            List<HostPort> addresses,
            List<HostPort> fallbacks,
            boolean isProvisional,
            Duration limit) {
        EnrollmentRequest request = EnrollmentRequest.renewal(directory.signingKey(), state, podToken);
        if (isProvisional) {
            request.reportInstalled(state.version());
        }
        List<X509Certificate> cas = directory.gatewayCas();
        String source = directory.path().resolve(EnrollmentDirectory.GATEWAY_CA).toString();
        EnrollmentReply reply =
                ports.send(addresses, fallbacks, limit, (port, share) -> port.send(request, cas, source, share));
        reply.requireIdentity(state.identity());
        return reply;
    }

    /**
     * Renews the credentials in the background whenever they are due, until the returned {@link Renewal} is closed. A
     * failed renewal is retried at least once a minute. The background task also regularly asks the gateway, at its
     * node port, whether the gateways' addresses or CAs have changed, and renews early if they have. It also keeps the list of revoked keys up to date.
     */
    public Renewal keepRenewed(RenewalListener listener) {
        writer.requireWritable();
        Renewer renewer = renewer(this::requireState, List.of());
        renewer.start(listener, true);
        SidecarConnection connection = new SidecarConnection(timeout);
        renewer.checkForUpdates(new RevocationFile(directory.path()), connection::report);
        return () -> {
            renewer.close();
            connection.close();
        };
    }

    /**
     * Returns the {@link Renewer} for a running client. Its renewals fail if someone enrolls the directory again as
     * another identity, because a running client cannot change its identity.
     */
    public Renewer clientRenewer(List<Target> explicit) {
        EnrollmentState first = requireState();
        return renewer(
                () -> {
                    EnrollmentState state = requireState();
                    if (!state.namespace().equals(first.namespace())
                            || !state.identity().equals(first.identity())) {
                        throw new CredentialsException(directory.path() + " is now enrolled as " + state.identity()
                                + " of namespace " + state.namespace()
                                + ", but a running client cannot change its identity; restart this program");
                    }
                    return state;
                },
                explicit);
    }

    private Renewer renewer(Supplier<EnrollmentState> states, List<Target> explicit) {
        Consumer<List<String>> renewal = given -> {
            EnrollmentState state = states.get();
            renew(state, addresses(state, given, explicit), true, timeout);
        };
        return new Renewer(
                new PolledState(directory.path(), states),
                this::isWritable,
                renewal,
                clock,
                new SystemScheduler(),
                random);
    }

    private EnrollmentState requireState() {
        return state().orElseThrow(() -> new CredentialsException(
                directory.path() + " is not enrolled; enroll it with a join token from 'rollcall join-token create'"));
    }
}
