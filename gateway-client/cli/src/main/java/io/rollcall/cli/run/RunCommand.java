package io.rollcall.cli.run;

import io.rollcall.cli.connection.ClusterJson;
import io.rollcall.cli.connection.GatewayCommand;
import io.rollcall.cli.option.SecondsConverter;
import io.rollcall.cli.output.ExitCode;
import io.rollcall.cli.supervisor.HealthEndpoint;
import io.rollcall.cli.supervisor.LocalAddress;
import io.rollcall.cli.supervisor.LocalNode;
import io.rollcall.cli.supervisor.MemberOptions;
import io.rollcall.cli.supervisor.MemberSupervisor;
import io.rollcall.cli.supervisor.Recipe;
import io.rollcall.cli.supervisor.ServiceManager;
import io.rollcall.cli.supervisor.ServiceSupervisor;
import io.rollcall.cli.supervisor.Volume;
import io.rollcall.client.EnrollmentException;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.internal.enrollment.Enrollment;
import io.rollcall.client.internal.enrollment.EnrollmentFailures;
import io.rollcall.client.internal.enrollment.EnrollmentOptions;
import io.rollcall.client.internal.enrollment.EnrollmentState;
import io.rollcall.net.HostPort;
import io.rollcall.protocol.JoinToken;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "run",
        showEndOfOptionsDelimiterInUsageHelp = true,
        description = {
            "Runs an unmodified server as a node.",
            "Enrolls with ROLLCALL_JOIN_TOKEN if that is set, starts the command, and lists it while the check passes."
                    + " With --volume, the server is a member of the namespace's cluster, and finds its role and its"
                    + " peers in ROLLCALL_ROLE and ROLLCALL_PEERS. The directory share/recipes has recipes for Galera,"
                    + " etcd and MongoDB."
        },
        footer = {
            "  rollcall run --credentials web --address :8000 \\",
            "    --check 'curl -fs localhost:8000' -- python3 -m http.server -d /srv/www",
            "  rollcall run --credentials /srv/etcd/credentials --address :2379 \\",
            "    --volume /srv/etcd --members 1,2,3 \\",
            "    --check 'recipes/etcd check' -- recipes/etcd server"
        })
public final class RunCommand extends GatewayCommand {
    private static final Duration VERIFY_TIMEOUT = Duration.ofSeconds(5);

    @Parameters(arity = "1..*", paramLabel = "COMMAND", description = "The server, which must stay in the foreground.")
    private List<String> command = List.of();

    @Mixin
    private NodeOptions options = new NodeOptions();

    @Option(
            names = "--check",
            paramLabel = "CMD",
            required = true,
            description =
                    "Shell command that exits with 0 while the server works. It may print 'cluster-id ID', 'leader TERM' or 'quorum lost'.")
    private String check = "";

    @Option(
            names = "--volume",
            paramLabel = "DIR",
            description = "Existing directory. The server uses DIR/data. The volume remembers the node's host.")
    private @Nullable Path volume;

    @Option(names = "--adopt", description = "Accepts the data of a running cluster that was formed without Rollcall.")
    private boolean mayAdopt;

    @Option(
            names = "--position",
            paramLabel = "CMD",
            description =
                    "Shell command that prints how far the stopped server's data has advanced. After a full stop, the most advanced member starts first.")
    private @Nullable String position;

    @Option(
            names = "--members",
            paramLabel = "ID",
            split = ",",
            description =
                    "Node IDs of all members, such as 1,2,3. Only they become peers and receive the cluster's CA. Required with --volume, except on an adopted cluster's data without --position.")
    private List<Integer> members = new ArrayList<>();

    @Option(
            names = "--check-interval",
            paramLabel = "DURATION",
            converter = SecondsConverter.class,
            description = "Time between checks. Default: 5s.")
    private long checkInterval = 5;

    @Option(
            names = "--check-timeout",
            paramLabel = "DURATION",
            converter = SecondsConverter.class,
            description = "Time after which a check is killed, and fails. Default: 20s.")
    private long checkTimeout = 20;

    @Option(
            names = "--stop-timeout",
            paramLabel = "DURATION",
            converter = SecondsConverter.class,
            description = "Time for a clean stop, after which the server is killed. Default: 2m.")
    private long stopTimeout = 120;

    @Option(
            names = "--http-port",
            paramLabel = "PORT",
            description =
                    "Answers /ready and /leader for load balancers, at the node's host, or on all interfaces if that host is not a local address.")
    private @Nullable Integer httpPort;

    private final ServiceManager manager = new ServiceManager(this::log);
    private String lastMessage = "";

    @Override
    public Integer call() throws Exception {
        if (volume == null && (mayAdopt || position != null || !members.isEmpty())) {
            throw new IllegalArgumentException("--members, --position and --adopt require --volume");
        }
        if (position != null && members.isEmpty()) {
            throw new IllegalArgumentException(
                    "--position requires --members; list the node IDs of all members, as in --members 1,2,3");
        }
        if (httpPort != null && HostPort.parsePort(httpPort.toString()).isEmpty()) {
            throw new IllegalArgumentException("--http-port: " + httpPort + " (expected: 1 to 65535)");
        }
        options.validate();
        Recipe recipe = new Recipe(
                command,
                check,
                Optional.ofNullable(position),
                Duration.ofSeconds(checkInterval),
                Duration.ofSeconds(checkTimeout),
                Duration.ofSeconds(stopTimeout));
        manager.ignoreRoutineSignals();
        return VolumeCommand.reportingFailure(output, () -> runNode(() -> supervise(recipe), recipe.stopTimeout()));
    }

    private int supervise(Recipe recipe) throws IOException, InterruptedException {
        try (HealthEndpoint endpoint = new HealthEndpoint();
                Volume locked = volume == null ? null : new Volume(volume);
                GatewayClient client = connect(locked, recipe.checkInterval())) {
            String host = options.host().isPresent()
                    ? options.host().get()
                    : LocalAddress.await(client, locked, recipe.checkInterval(), manager, this::log);
            NodeDescription description = recipe.describe(options.describe(host, this::log), locked != null);
            if (httpPort != null) {
                endpoint.listen(new HostPort(description.host(), httpPort));
            }
            Path credentials = gateway.files().key().resolveSibling("");
            LocalNode node = new LocalNode(client, description, credentials, manager, endpoint, this::log);
            if (locked == null) {
                new ServiceSupervisor(node, recipe).run();
            } else {
                var setup = new MemberOptions(
                        members,
                        position != null,
                        mayAdopt,
                        locked.holds(gateway.files().key()),
                        gateway.enrollment().isPresent());
                new MemberSupervisor(node, recipe, locked, setup, view -> ClusterJson.view(client.namespace(), view))
                        .run();
            }
        }
        return ExitCode.OK;
    }

    private GatewayClient connect(@Nullable Volume locked, Duration retryDelay)
            throws IOException, InterruptedException {
        if (locked != null) {
            locked.requireStartable(mayAdopt, members);
        }
        try {
            enroll(retryDelay);
            return gateway.open();
        } catch (EnrollmentException e) {
            Optional<EnrollmentState> enrolled = gateway.enrollment().flatMap(Enrollment::state);
            if (locked != null && enrolled.isPresent() && EnrollmentFailures.locksOut(e)) {
                throw locked.lockOut(
                        enrolled.get().namespace() + "/" + enrolled.get().identity());
            }
            throw e;
        }
    }

    /**
     * Enrolls the node with the join token. If the node is already enrolled, this method instead checks that the
     * gateway still accepts the node's key.
     *
     * <p>If the gateway responds that the key was revoked or replaced, the node does not start. After any other failure
     * of that check, the node starts anyway, because the gateway may merely be down, or may have been restored from a
     * backup.
     */
    private void enroll(Duration retryDelay) throws InterruptedException {
        EnrollmentOptions needs = EnrollmentOptions.of(OptionalInt.empty(), volume != null);
        Optional<JoinToken> token = gateway.useJoinToken(needs);
        boolean isEnrolled = gateway.enrollment().isPresent();
        while (token.isPresent() || (isEnrolled && volume != null)) {
            try {
                Enrollment enrollment =
                        Enrollment.in(gateway.directory(), isEnrolled ? VERIFY_TIMEOUT : gateway.timeout());
                if (token.isEmpty()) {
                    enrollment.verify();
                } else {
                    enrollment.enroll(token.get(), needs, List.of());
                }
                return;
            } catch (EnrollmentException e) {
                if (isEnrolled && !EnrollmentFailures.locksOut(e)) {
                    log("cannot verify the enrollment: " + e.getMessage());
                    return;
                } else if (!e.isTransient()) {
                    throw e;
                }
                log("waiting to enroll: " + e.getMessage());
                manager.reportStarted();
                Thread.sleep(retryDelay);
            }
        }
    }

    /**
     * Prints a message unless it equals the previous one. The supervisor logs what it is waiting for at every attempt,
     * which would otherwise fill the log.
     */
    private synchronized void log(String message) {
        if (!message.equals(lastMessage)) {
            lastMessage = message;
            output.print(Map.of("message", message), "rollcall: " + message);
        }
    }
}
