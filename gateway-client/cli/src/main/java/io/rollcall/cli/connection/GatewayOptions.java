package io.rollcall.cli.connection;

import io.rollcall.cli.option.OptionOrder;
import io.rollcall.cli.option.SecretFileConverter;
import io.rollcall.cli.option.TimeoutOption;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.GatewayClientBuilder;
import io.rollcall.client.NodeCredentials;
import io.rollcall.client.internal.enrollment.DefaultDirectories;
import io.rollcall.client.internal.enrollment.Enrollment;
import io.rollcall.client.internal.enrollment.EnrollmentDirectory;
import io.rollcall.client.internal.enrollment.EnrollmentOptions;
import io.rollcall.client.internal.enrollment.EnrollmentState;
import io.rollcall.file.RootGuard;
import io.rollcall.protocol.JoinToken;
import io.rollcall.text.InputText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options for connecting and authenticating to the gateway's gRPC port for nodes (the node port). */
public final class GatewayOptions {
    /**
     * The parent of gRPC's and Netty's loggers. It is held in a field because java.util.logging references loggers only
     * weakly, and the configured log level would be lost if the logger were garbage collected.
     */
    private static final Logger LIBRARY_LOG = Logger.getLogger("io");

    @Option(
            names = "--target",
            order = OptionOrder.RARE,
            paramLabel = "HOST:PORT",
            split = ",",
            defaultValue = "${env:ROLLCALL_TARGET}",
            description =
                    "Comma-separated gateway addresses. Default: those of an enrolled directory, or localhost:8090.")
    private @Nullable List<String> targets;

    @Option(
            names = "--credentials",
            order = OptionOrder.COMMON,
            paramLabel = "DIR",
            defaultValue = "${env:ROLLCALL_CREDENTIALS}",
            description =
                    "Directory that contains cert.pem, key.pem, token.jwt and the gateway's ca.pem. The names tls.crt,"
                            + " tls.key and ca.crt are accepted too.")
    private @Nullable Path credentials;

    @Option(
            names = "--cert",
            order = OptionOrder.RARE,
            paramLabel = "FILE",
            description = "Client certificate. Overrides --credentials.")
    private @Nullable Path certificate;

    @Option(
            names = "--key-file",
            order = OptionOrder.RARE,
            paramLabel = "FILE",
            converter = SecretFileConverter.class,
            description = "Private key. Overrides --credentials.")
    private @Nullable Path key;

    @Option(
            names = "--cacert",
            order = OptionOrder.RARE,
            paramLabel = "FILE",
            description = "Gateway's CA. Overrides --credentials.")
    private @Nullable Path caCertificates;

    @Option(
            names = "--token-file",
            order = OptionOrder.RARE,
            paramLabel = "FILE",
            converter = SecretFileConverter.class,
            description = "JWT. Overrides --credentials.")
    private @Nullable Path token;

    @Option(
            names = "--server-name",
            order = OptionOrder.RARE,
            paramLabel = "NAME",
            defaultValue = "${env:ROLLCALL_SERVER_NAME}",
            description = "Name to expect in the gateway's certificate. Default: the target's host.")
    private @Nullable String serverName;

    private final TimeoutOption timeout;

    public GatewayOptions(TimeoutOption timeout) {
        this.timeout = timeout;
    }

    public List<String> targets() {
        return targets != null
                ? targets
                : enrollment()
                        .flatMap(Enrollment::state)
                        .map(EnrollmentState::targets)
                        .orElse(List.of("localhost:8090"));
    }

    /**
     * Returns the {@link Enrollment} that can renew the credentials in the {@code --credentials} directory. Returns
     * empty if those credentials were not obtained with a join token, or if {@code --cert} overrides the certificate.
     */
    public Optional<Enrollment> enrollment() {
        return Optional.ofNullable(certificate == null ? credentials : null)
                .map(GatewayOptions::checkOwner)
                .map(directory -> Enrollment.in(directory, timeout()))
                .filter(enrollment -> enrollment.state().isPresent());
    }

    /**
     * Checks the directory's owner, and returns the directory. Throws if this process runs as root and another user
     * owns the directory. This is stricter than the client library, which in that case would use the directory without
     * writing to it.
     */
    public static Path checkOwner(Path directory) {
        new EnrollmentDirectory(EnrollmentDirectory.absolute(directory)).checkOwner();
        return directory;
    }

    /**
     * Returns the join token in {@code ROLLCALL_JOIN_TOKEN}, for a command that runs a node. If no option names the
     * node's credentials, this method also chooses its {@linkplain DefaultDirectories default directory}. Returns empty
     * if the variable is not set, or if {@code --cert} provides the credentials.
     */
    public Optional<JoinToken> useJoinToken(EnrollmentOptions options) {
        Optional<JoinToken> token = readJoinToken()
                .flatMap(text -> InputText.variable("ROLLCALL_JOIN_TOKEN", text))
                .filter(_ -> certificate == null)
                .map(text -> Enrollment.parse(text, Optional.empty()));
        if (token.isPresent() && credentials == null) {
            credentials = DefaultDirectories.choose(token.get(), options, System::getenv);
        }
        return token;
    }

    /** The launcher of {@code rollcall run} passes the variable's value through a pipe, which can be read only once. */
    private static Optional<String> readJoinToken() {
        String pipe = System.getProperty("rollcall.joinTokenPipe");
        if (pipe == null) {
            return Optional.ofNullable(System.getenv("ROLLCALL_JOIN_TOKEN"));
        }
        try {
            return Optional.of(Files.readString(Path.of(pipe)));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read ROLLCALL_JOIN_TOKEN from the launcher", e);
        }
    }

    /** Returns whether the named directory holds credentials that do not come from an enrollment. */
    public boolean hasForeignCredentials() {
        return credentials != null
                && new EnrollmentDirectory(EnrollmentDirectory.absolute(credentials))
                        .foreignFile()
                        .isPresent();
    }

    /** Returns the credentials directory, which must have been named or {@linkplain #useJoinToken chosen}. */
    public Path directory() {
        return checkOwner(Objects.requireNonNull(credentials));
    }

    public boolean hasCredentials() {
        return credentials != null || certificate != null;
    }

    public void setDefaultCredentials(Path directory) {
        credentials = hasCredentials() ? credentials : directory;
    }

    public Optional<String> serverName() {
        return Optional.ofNullable(serverName);
    }

    public Duration timeout() {
        return timeout.forNodePort();
    }

    /** @throws IllegalArgumentException if the options do not specify all four credential files */
    public NodeCredentials files() {
        return NodeCredentials.of(
                file(certificate, "--cert", NodeCredentials::certificate),
                file(key, "--key-file", NodeCredentials::key),
                file(caCertificates, "--cacert", NodeCredentials::caCertificates),
                file(token, "--token-file", NodeCredentials::token));
    }

    private Path file(@Nullable Path specified, String option, Function<NodeCredentials, Path> inDirectory) {
        if (specified != null) {
            RootGuard.check(specified);
            return specified;
        }
        if (credentials == null) {
            throw new IllegalArgumentException(
                    "missing credentials of a node, operator or reader; pass --credentials DIR or " + option
                            + " FILE, or set ROLLCALL_CREDENTIALS");
        }
        Path file = inDirectory.apply(NodeCredentials.fromDirectory(credentials));
        RootGuard.check(file);
        return file;
    }

    /** Loads the credentials and returns a client, which connects on its first call. */
    public GatewayClient open() {
        // An enrolled credentials directory stores the gateway addresses, and a renewal may update them. Pass no
        // addresses in that case, so that the client first renews any expired credentials, and then reads the addresses
        // from the directory.
        return open(
                targets == null && key == null && token == null && enrollment().isPresent() ? List.of() : targets());
    }

    public GatewayClient open(List<String> addresses) {
        // Silence gRPC and Netty. gRPC would log a stack trace for each error that the command already reports, and
        // Netty would warn in every command if the temporary directory is mounted noexec.
        LIBRARY_LOG.setLevel(Level.OFF);
        GatewayClientBuilder builder =
                GatewayClient.builder().targets(addresses).credentials(files()).deadline(timeout());
        serverName().ifPresent(builder::serverName);
        return builder.build();
    }
}
