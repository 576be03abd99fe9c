package io.rollcall.cli.supervisor;

import io.rollcall.cli.supervisor.Decision.Action;
import io.rollcall.cli.supervisor.Observation.Namespace;
import io.rollcall.cli.supervisor.Observation.Session;
import io.rollcall.cli.supervisor.VolumeState.Mark;
import io.rollcall.cli.supervisor.VolumeState.Phase;
import io.rollcall.client.ClusterView;
import io.rollcall.client.GatewayException;
import io.rollcall.client.Stats;
import io.rollcall.file.DurableFiles;
import io.rollcall.file.FileErrors;
import io.rollcall.net.HostPort;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Runs a server as a member of its namespace's cluster. Each step observes the volume, the gateway and the server, lets
 * {@link MemberRules} decide, stores the new state, and then acts. If the server exits, so does the supervisor, which
 * the service manager starts again.
 */
public final class MemberSupervisor {
    private static final long POLL_MILLIS = 250;

    private final LocalNode node;
    private final Recipe recipe;
    private final Volume volume;
    private final ClusterCa ca;
    private final CaHandover handover;
    private final Function<ClusterView, JsonNode> viewFormat;
    private final MemberRules.Self self;
    private final ViewFileSchedule viewSchedule = new ViewFileSchedule();
    private final long startedAt = System.nanoTime();
    private volatile Decision decision;
    private @Nullable Membership membership;
    private @Nullable RunningServer server;

    public MemberSupervisor(
            LocalNode node,
            Recipe recipe,
            Volume volume,
            MemberOptions options,
            Function<ClusterView, JsonNode> viewFormat)
            throws IOException {
        if (!new MemberList(options.members()).admits(node.id())) {
            throw new IllegalArgumentException("--members does not include this node, whose ID is " + node.id()
                    + "; if it replaces a member, start it on an empty volume with a join token for that member's ID");
        }
        this.node = node;
        this.recipe = recipe;
        this.volume = volume;
        this.viewFormat = viewFormat;
        this.ca = volume.readCa();
        this.handover = new CaHandover(ca, node.log());
        HostPort address =
                new HostPort(node.description().host(), node.description().port());
        this.self = new MemberRules.Self(node.id(), LocalNode.nameOf(node.client()), address, options);
        this.decision = Decision.initial(volume.state());
    }

    /** Runs until the thread is interrupted, or an exception is thrown. */
    public void run() throws IOException, InterruptedException {
        try {
            while (true) {
                Observation now = observe();
                Decision previous = decision;
                decision = MemberRules.decide(self, previous, now);
                apply(now, !decision.message().equals(previous.message()));
            }
        } catch (IOException | RuntimeException e) {
            // An orderly stop of the supervisor interrupts this thread. The stop can also cause an exception here, by
            // ending the server or aborting a write to the volume. Do not report that to the gateway as a failure.
            if (membership != null && !Thread.currentThread().isInterrupted()) {
                membership.recordFailure(FileErrors.describe(e));
            }
            throw e;
        } finally {
            leave();
        }
    }

    private Observation observe() throws IOException, InterruptedException {
        OptionalLong position =
                decision.action() == Action.READ_POSITION ? OptionalLong.of(readPosition()) : OptionalLong.empty();
        boolean isNew = membership == null && decision.state().phase() == Phase.NEW;
        Optional<ClusterView> view = membership == null ? Optional.empty() : membership.view();
        Session obstacle = membership == null ? Session.NONE : membership.obstacle();
        return new Observation(
                server != null || volume.hasData(),
                ca.fingerprint(),
                view.isPresent() ? Session.REGISTERED : obstacle,
                isNew ? readNamespace() : Optional.empty(),
                view,
                server == null ? Optional.empty() : Optional.of(server.observe()),
                position,
                Duration.ofNanos(System.nanoTime() - startedAt),
                UUID.randomUUID());
    }

    private void apply(Observation now, boolean isNews) throws IOException, InterruptedException {
        Action action = decision.action();
        if (action == Action.START_OVER) {
            leave();
            volume.abandonData(node.log());
        }
        store();
        if (action == Action.REFUSE) {
            throw SupervisorException.refused(decision.message());
        } else if (action == Action.ABORT) {
            Objects.requireNonNull(server).process().kill();
            throw SupervisorException.failed(decision.message());
        }
        if (isNews && !decision.message().isEmpty()) {
            node.log().accept(decision.message());
        }
        if (membership != null) {
            membership.publish(decision, handover.advance(decision, now.uptime()));
        }
        now.view().ifPresent(view -> storeView(view, now.uptime()));
        switch (action) {
            case REGISTER -> membership = new Membership(node, decision);
            case START -> startServer();
            case SERVE -> report(now.server().orElseThrow().health());
            case STOP -> stopServer();
            default -> {}
        }
        if (decision.isStartComplete()) {
            node.manager().reportStarted();
        }
        Thread.sleep(POLL_MILLIS);
    }

    private void report(Observation.Health health) {
        Objects.requireNonNull(membership).report(decision.state(), health);
        // Tell load balancers that the server is ready only in the phase MEMBER. A bootstrapping server can pass its
        // check earlier, but its data is discarded if the gateway does not confirm the bootstrap.
        if (decision.state().phase() == Phase.MEMBER) {
            node.endpoint().update(health);
        }
    }

    private void storeView(ClusterView view, Duration uptime) {
        try {
            if (viewSchedule.isDue(view, uptime, decision.action() == Action.START)) {
                // Record the write in advance, so that a failed write is retried only when the view changes again.
                viewSchedule.recordWrite(view, uptime);
                DurableFiles.write(volume.viewFile(), (viewFormat.apply(view) + "\n").getBytes(StandardCharsets.UTF_8));
            }
        } catch (IOException e) {
            node.log().accept("cannot store the view: " + FileErrors.describe(e));
        }
    }

    /**
     * Stores the decision's state on the volume. A failed write normally ends the supervisor. It is only logged if the
     * node is already a member and its server is starting or running, because a server with a full disk can still serve
     * reads.
     */
    private void store() throws IOException {
        try {
            volume.store(decision.state());
        } catch (IOException e) {
            if (volume.state().phase() != Phase.MEMBER || decision.role().isEmpty()) {
                throw e;
            }
            node.log().accept("cannot store the volume's state: " + FileErrors.describe(e));
        }
    }

    private Optional<Namespace> readNamespace() throws InterruptedException {
        try {
            Stats stats = node.client().stats();
            return Optional.of(new Namespace(stats.revision().epoch(), stats.bootstrapPolicy()));
        } catch (GatewayException e) {
            if (!e.isTransient()) {
                throw e;
            }
            node.log().accept("waiting for the gateway: " + e.getMessage());
            Thread.sleep(recipe.checkInterval());
            return Optional.empty();
        }
    }

    /** Runs the position command. It has no timeout, because it may have to replay a long log. */
    private long readPosition() throws IOException, InterruptedException {
        Subprocess.Result result = Subprocess.runHook(
                recipe.position().orElseThrow(), variables(Role.JOIN), ChronoUnit.FOREVER.getDuration());
        if (result.status() != 0 || !result.lastLine().matches(Recovery.POSITION)) {
            throw SupervisorException.exited(
                    result.status(), "the position command must print a number, but ended with " + result.describe());
        }
        node.log().accept("the position of this member's data is " + result.lastLine());
        return Long.parseLong(result.lastLine());
    }

    private void startServer() throws IOException {
        Role role = decision.role().orElseThrow();
        if (!decision.state().has(Mark.WITHOUT_CA)) {
            if (role == Role.BOOTSTRAP
                    || (role == Role.FORCE && ca.fingerprint().isEmpty())) {
                ca.create(decision.state().cluster().id());
                node.log().accept("created the cluster's CA " + ca.fingerprint());
            }
            ca.certifyMember(self.address().host());
        }
        volume.createData();
        server = new RunningServer(recipe, role, this::variables, node.log());
        volume.recordServer(server.process().handle());
    }

    private void stopServer() {
        if (server != null) {
            node.endpoint().drain(server.process(), Objects.requireNonNull(membership)::reportStopping);
            server.stop(decision.action() == Action.STOP);
            server = null;
        }
    }

    private void leave() {
        stopServer();
        if (membership != null) {
            membership.close();
            membership = null;
        }
    }

    /** Returns the environment variables for the server, the check command and the position command. */
    private Map<String, String> variables(Role role) {
        Decision latest = decision;
        Cluster cluster = latest.state().cluster();
        Map<Integer, String> nodes = new TreeMap<>();
        latest.peers().ifPresent(peers -> {
            nodes.putAll(Peers.addresses(peers.membersAndCandidates(cluster)));
            nodes.put(
                    self.id(),
                    HostPort.text(self.address().host(), self.address().port()));
        });
        Map<String, String> variables = new HashMap<>(node.variables());
        variables.put("ROLLCALL_ROLE", role.label());
        variables.put("ROLLCALL_DATA", volume.data().toString());
        variables.put("ROLLCALL_VIEW", volume.viewFile().toString());
        variables.put(
                "ROLLCALL_TLS",
                latest.state().has(Mark.WITHOUT_CA) ? "" : ca.directory().toString());
        variables.put("ROLLCALL_CLUSTER", cluster.id());
        variables.put("ROLLCALL_SERVER_CLUSTER", cluster.serverId());
        variables.put("ROLLCALL_PEERS", commaSeparated(latest.seeds().values()));
        variables.put("ROLLCALL_PEER_IDS", commaSeparated(latest.seeds().keySet()));
        variables.put("ROLLCALL_NODES", commaSeparated(nodes.entrySet()));
        return variables;
    }

    private static String commaSeparated(Collection<?> values) {
        return values.stream().map(Object::toString).collect(Collectors.joining(","));
    }
}
