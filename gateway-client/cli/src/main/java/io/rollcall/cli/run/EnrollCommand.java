package io.rollcall.cli.run;

import io.rollcall.cli.connection.GatewayOptions;
import io.rollcall.cli.option.SecretFileConverter;
import io.rollcall.cli.output.ExitCode;
import io.rollcall.cli.output.Output;
import io.rollcall.client.CredentialsException;
import io.rollcall.client.EnrollmentException;
import io.rollcall.client.internal.enrollment.Enrollment;
import io.rollcall.client.internal.enrollment.EnrollmentOptions;
import io.rollcall.client.internal.enrollment.EnrollmentResult;
import io.rollcall.client.internal.enrollment.EnrollmentState;
import io.rollcall.client.internal.enrollment.Renewal;
import io.rollcall.client.internal.enrollment.RenewalListener;
import io.rollcall.file.InputLimit;
import io.rollcall.process.StopSignal;
import io.rollcall.text.Durations;
import io.rollcall.text.InputText;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "enroll",
        description = {
            "Obtains credentials with a join token, or renews them.",
            "Creates a key in the directory, and stores the certificate and the token next to it. The Java and Python"
                    + " clients and the other commands renew an enrolled directory automatically. For any other"
                    + " program, run this command with --keep. Without a join token, the command renews the directory.",
            "An enrolled directory uses the token only if its node was removed, or its key has expired. It"
                    + " keeps its id, unless it is ephemeral and that id is taken. While the gateways are down, unexpired credentials are reported as unverified."
        },
        footer = {
            "  ROLLCALL_JOIN_TOKEN=JOIN-TOKEN rollcall enroll --credentials /var/lib/node/rollcall",
            "  rollcall enroll - --credentials /var/lib/node/rollcall < join-token.txt",
            "  rollcall enroll --credentials /var/lib/node/rollcall --keep"
        })
public final class EnrollCommand implements Callable<Integer>, RenewalListener {
    private static final InputLimit TOKEN_LIMIT = InputLimit.ofKib(8);
    private static final Duration WAIT_PAUSE = Duration.ofSeconds(1);

    @Mixin
    private Output output = new Output();

    @Parameters(
            arity = "0..1",
            paramLabel = "JOIN-TOKEN",
            description = "The output of 'rollcall join-token create'. Other users can see a command's arguments, so"
                    + " pass - to read standard input, or set ROLLCALL_JOIN_TOKEN.")
    private @Nullable String joinToken;

    @Option(
            names = "--credentials",
            paramLabel = "DIR",
            required = true,
            defaultValue = "${env:ROLLCALL_CREDENTIALS}",
            description = "Directory for the key and the credentials. It is created if it does not exist.")
    private Path directory = Path.of("");

    @Option(
            names = "--kubernetes-token-file",
            paramLabel = "FILE",
            converter = SecretFileConverter.class,
            description = "The pod's service account token, for a join token without a secret.")
    private @Nullable Path kubernetesToken;

    @Option(names = "--name", paramLabel = "NAME", description = "The machine's label. Default: the host name.")
    private @Nullable String name;

    @Option(names = "--replace", description = "Replaces credentials from a reinstalled gateway.")
    private boolean shouldReplace;

    @Option(
            names = "--keep",
            description = "Keeps renewing the credentials until interrupted, and waits for unavailable gateways.")
    private boolean shouldKeep;

    @Option(
            names = "--enroll-address",
            paramLabel = "HOST[:PORT]",
            split = ",",
            description = "Renews once at this enrollment port, for a directory that has missed a move of the gateway.")
    private List<String> addresses = new ArrayList<>();

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            description = "Time to wait for the gateways, 1s to 5m. Default: 10s.")
    private Duration timeout = Duration.ofSeconds(10);

    @Override
    public Integer call() throws Exception {
        if (directory.toString().isEmpty()) {
            throw new IllegalArgumentException("--credentials or ROLLCALL_CREDENTIALS must name a directory");
        }
        GatewayOptions.checkOwner(directory);
        Optional<String> token = addresses.isEmpty() ? joinToken() : Optional.empty();
        if (!addresses.isEmpty() && (shouldKeep || joinToken != null)) {
            throw new IllegalArgumentException(
                    "--enroll-address cannot be combined with --keep or a join token; running processes follow the renewed directory");
        }
        return shouldKeep ? StopSignal.run(() -> run(token)) : run(token);
    }

    private int run(Optional<String> token) throws InterruptedException {
        Enrollment enrollment = Enrollment.in(directory, timeout);
        if (token.isEmpty() && (enrollment.state().isEmpty() || kubernetesToken != null || shouldReplace)) {
            throw new IllegalArgumentException("missing join token; to enroll " + directory
                    + ", set ROLLCALL_JOIN_TOKEN to the output of 'rollcall join-token create'");
        }
        if (token.isPresent()) {
            report(enroll(enrollment, token.get()));
        } else if (shouldKeep) {
            report(enrollment.verify());
        } else {
            renewed(enrollment.renewAt(addresses));
        }
        if (shouldKeep) {
            keep(enrollment);
        }
        return ExitCode.OK;
    }

    private void report(EnrollmentResult result) {
        EnrollmentState state = result.state();
        Optional<EnrollmentException> outage = result.outage();
        if (!shouldKeep && !state.isValidAt(Instant.now())) {
            String problem = state.isUsable()
                    ? "the credentials have expired"
                    : state.damage().orElseThrow();
            throw outage.isPresent()
                    ? outage.get()
                    : new IllegalStateException(problem + ", and this user cannot write to " + directory);
        }
        if (outage.isPresent()) {
            printFailure("unverified", "unverified " + state.identity() + " in " + directory, outage.get());
        } else if (result.isNew()) {
            printState("enrolled", "enrolled", state);
        } else {
            printState("already_enrolled", "already enrolled", state);
        }
    }

    private Optional<String> joinToken() {
        if ("-".equals(joinToken)) {
            try {
                return Optional.of(InputText.decode(TOKEN_LIMIT.read(System.in)));
            } catch (IOException e) {
                throw new IllegalArgumentException(
                        "cannot read a join token from standard input: " + e.getMessage(), e);
            }
        }
        // Read ROLLCALL_JOIN_TOKEN here instead of making it the parameter's default value. picocli would print a
        // default value, and with it the secret, in help and error messages.
        return Optional.ofNullable(joinToken)
                .or(() -> InputText.variable("ROLLCALL_JOIN_TOKEN", System.getenv("ROLLCALL_JOIN_TOKEN")));
    }

    private EnrollmentResult enroll(Enrollment enrollment, String token) throws InterruptedException {
        EnrollmentOptions options = new EnrollmentOptions(
                Optional.ofNullable(kubernetesToken),
                Optional.ofNullable(name),
                shouldReplace,
                OptionalInt.empty(),
                false);
        while (true) {
            try {
                return enrollment.enroll(token, options);
            } catch (EnrollmentException e) {
                if (!shouldKeep || !e.isTransient()) {
                    throw e;
                }
                printFailure("waiting", "cannot enroll yet, retrying in " + Durations.describe(WAIT_PAUSE), e);
                Thread.sleep(WAIT_PAUSE);
            }
        }
    }

    private void keep(Enrollment enrollment) throws InterruptedException {
        // Unlike other long-running commands, this one continues if it cannot write its output, because another program
        // depends on the renewals.
        Renewal renewal = enrollment.keepRenewed(this);
        try (renewal) {
            new CountDownLatch(1).await();
        }
    }

    @Override
    public void renewed(EnrollmentState state) {
        printState("renewed", "renewed", state);
    }

    @Override
    public void failed(CredentialsException cause, Duration retryDelay) {
        printFailure("renewal_failed", "cannot renew, retrying in " + Durations.describe(retryDelay), cause);
    }

    private void printState(String event, String text, EnrollmentState state) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("event", event);
        json.put("namespace", state.namespace());
        json.put("identity", state.identity());
        json.put("targets", state.targets());
        json.put("expires_at", state.expiresAt().toString());
        json.put("renew_at", state.renewAt().toString());
        print(
                json,
                text + " " + state.identity() + " of namespace " + state.namespace() + " in " + directory
                        + " (expires at " + state.expiresAt() + ", renewal due at " + state.renewAt() + ")");
    }

    private void printFailure(String event, String text, CredentialsException cause) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("event", event);
        json.put("message", String.valueOf(cause.getMessage()));
        if (cause instanceof EnrollmentException e) {
            json.put("reason", e.reason());
        }
        print(json, text + ": " + cause.getMessage());
    }

    private void print(Map<String, Object> json, String text) {
        Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        json.put("time", now.toString());
        output.print(json, shouldKeep ? now + " " + text : text);
    }
}
