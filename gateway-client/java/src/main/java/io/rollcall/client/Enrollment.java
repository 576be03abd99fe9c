package io.rollcall.client;

import static io.rollcall.client.EnrollmentException.permanent;

import io.rollcall.join.JoinToken;
import io.rollcall.net.HostPort;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Enrolls a credentials directory and renews it. An application that uses a {@link GatewayClient} does not need this
 * class: it calls {@link GatewayClientBuilder#enroll}, and the client renews the directory. This class is for tools,
 * such as a sidecar that maintains the files for another program.
 *
 * <p>Thread-safe. Several processes may use the same directory. Methods throw {@link EnrollmentException} if a request
 * fails or the directory cannot be written, and {@link CredentialsException} if a file cannot be read.
 */
public final class Enrollment {
    private static final Duration MAX_BACKOFF = Duration.ofSeconds(5);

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
        this.ports = new EnrollmentPorts(clock, random);
    }

    /**
     * Returns the enrollment of a directory, which need not exist yet.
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
        return Files.isWritable(directory.path());
    }

    /**
     * Creates a key and enrolls it. Transient failures are retried until the timeout. A failed enrollment leaves only
     * the key, and can be repeated. If the same token has enrolled the directory already, nothing changes. A directory
     * with any other credentials is refused.
     *
     * @throws IllegalArgumentException if the text is not a join token with a secret
     */
    public EnrollmentState enroll(String joinToken) {
        return enroll(parse(joinToken, Optional.empty()), Optional.empty());
    }

    /**
     * Enrolls a Kubernetes pod, in the same way as {@link #enroll(String)}.
     *
     * @param joinToken the namespace's join token for pods, which has no secret
     * @param kubernetesToken the file with the pod's service account token, which each renewal reads again
     */
    public EnrollmentState enroll(String joinToken, Path kubernetesToken) {
        Optional<Path> file = Optional.of(kubernetesToken);
        return enroll(parse(joinToken, file), file);
    }

    static JoinToken parse(String joinToken, Optional<Path> kubernetesToken) {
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

    EnrollmentState enroll(JoinToken token, Optional<Path> kubernetesToken) {
        Optional<String> tokenId = token.secret().map(JoinToken.Secret::id);
        Optional<Path> tokenFile = kubernetesToken.map(EnrollmentDirectory::absolute);
        Optional<EnrollmentState> existing = state();
        if (existing.isPresent()) {
            EnrollmentState state = existing.get();
            if (!state.namespace().equals(token.namespace())
                    || !state.joinTokenId().equals(tokenId)) {
                throw inUse("is already enrolled as " + state.identity() + " of namespace " + state.namespace()
                        + ", with another join token");
            }
            if (state.kubernetesToken().equals(tokenFile)) {
                return state;
            }
        }
        directory.foreignFile().ifPresent(file -> {
            throw inUse("contains " + file.getFileName() + " from other credentials");
        });
        writer.createKey();
        writer.publish(requestUntilTimeout(token, tokenFile).files(tokenId, tokenFile));
        return directory.state();
    }

    private EnrollmentException inUse(String problem) {
        return permanent(
                EnrollmentException.DIRECTORY_IN_USE,
                directory.path() + " " + problem + "; to use this join token, choose an empty directory"
                        + " (if the old credentials are no longer needed, delete all of them, including key.pem)");
    }

    private EnrollmentReply requestUntilTimeout(JoinToken token, Optional<Path> kubernetesToken) {
        Backoff backoff = new Backoff(random);
        long start = System.nanoTime();
        while (true) {
            EnrollmentRequest request = EnrollmentRequest.enrollment(directory.key(), token, kubernetesToken);
            try {
                return ports.send(
                        token.addresses(),
                        timeout,
                        (port, share) ->
                                port.send(request, List.of(port.fetchCa(token.pin(), share)), "the join token", share));
            } catch (EnrollmentException e) {
                Duration pause = backoff.next(MAX_BACKOFF);
                if (!e.isTransient()
                        || pause.plusNanos(System.nanoTime() - start).compareTo(timeout) >= 0) {
                    throw e;
                }
                try {
                    Thread.sleep(pause.toMillis());
                } catch (InterruptedException interrupted) {
                    Thread.currentThread().interrupt();
                    throw e;
                }
            }
        }
    }

    /** Renews the credentials now, even if they have expired, and replaces the files atomically. */
    public EnrollmentState renew() {
        return renewAt(List.of());
    }

    /**
     * Like {@link #renew}, for a directory that has missed a move of the gateways. Its CAs must verify the server.
     *
     * @param addresses the enrollment ports as {@code host} or {@code host:port}, or none to use the stored addresses.
     *     The default port is that of the first stored address.
     */
    public EnrollmentState renewAt(List<String> addresses) {
        EnrollmentState state = requireState();
        return renew(state, addresses(state, addresses, List.of()), false);
    }

    private EnrollmentState renew(EnrollmentState state, List<HostPort> addresses, boolean isProvisional) {
        writer.requireWritable();
        writer.publish(
                requestRenewal(state, addresses, isProvisional).files(state.joinTokenId(), state.kubernetesToken()));
        return directory.state();
    }

    /** Checks that a renewal would succeed, by requesting credentials and discarding them. */
    public void checkRenewal() {
        EnrollmentState state = requireState();
        requestRenewal(state, addresses(state, List.of(), List.of()), true);
    }

    /** Adds the hosts of a client's explicit targets, because the stored addresses may no longer exist. */
    private static List<HostPort> addresses(EnrollmentState state, List<String> given, List<Target> targets) {
        int port = HostPort.parse(state.enrollAddresses().get(0), JoinToken.DEFAULT_PORT)
                .port();
        return Stream.concat(
                        (given.isEmpty() ? state.enrollAddresses() : given)
                                .stream().map(text -> HostPort.parse(text, port)),
                        targets.stream().map(target -> new HostPort(target.host(), port)))
                .distinct()
                .toList();
    }

    /** @param isProvisional whether the reply counts as installed only once an {@link UpdateCheck} has reported it */
    private EnrollmentReply requestRenewal(EnrollmentState state, List<HostPort> addresses, boolean isProvisional) {
        EnrollmentRequest request = EnrollmentRequest.renewal(directory.key(), state);
        if (isProvisional) {
            request.reportInstalled(state.version());
        }
        List<X509Certificate> cas = CredentialFile.certificates(state.files().caCertificates());
        String source = directory.path().resolve(EnrollmentDirectory.GATEWAY_CA).toString();
        EnrollmentReply reply = ports.send(addresses, timeout, (port, share) -> port.send(request, cas, source, share));
        if (!reply.identity().equals(state.identity())) {
            throw permanent(
                    EnrollmentException.INVALID_REPLY,
                    "the gateway now assigns " + reply.identity() + " to the key of " + state.identity()
                            + ", but a renewal cannot change the identity; enroll again in an empty directory");
        }
        return reply;
    }

    /**
     * Renews the credentials in the background whenever they are due, until the result is closed. A failed renewal is
     * retried at least once a minute. A connection to the node port detects changed addresses and CAs.
     */
    public Renewal keepRenewed(RenewalListener listener) {
        writer.requireWritable();
        Renewer renewer = renewer(this::requireState, List.of());
        renewer.start(listener, true);
        SidecarConnection connection = new SidecarConnection(timeout);
        renewer.checkForUpdates(connection::report);
        return () -> {
            renewer.close();
            connection.close();
        };
    }

    /** Returns the renewer for a client, which cannot follow its directory to another identity. */
    Renewer clientRenewer(List<Target> explicit) {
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
            renew(state, addresses(state, given, explicit), true);
        };
        return new Renewer(states, this::isWritable, renewal, clock, new SystemScheduler(), random);
    }

    private EnrollmentState requireState() {
        return state().orElseThrow(() -> new CredentialsException(
                directory.path() + " is not enrolled; enroll it with a join token from 'rollcall token create'"));
    }
}
