package io.rollcall.cli.supervisor;

import io.rollcall.cli.supervisor.Membership.AbandonedException;
import io.rollcall.cli.supervisor.Volume.Entry;
import io.rollcall.client.ClusterStart;
import io.rollcall.client.ClusterView;
import io.rollcall.client.GatewayException;
import io.rollcall.client.Node;
import io.rollcall.client.Stats;
import io.rollcall.process.SupervisorStatus;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Runs a server as a member of its namespace's cluster. The supervisor waits for a role, starts the server, and reports
 * the results of its check. It waits for a role again only after it has stopped the server for a {@link Recovery}, or
 * if the cluster ends before the node is ready. All other restarts are left to the service manager.
 */
public final class MemberSupervisor {
    private static final Duration GATEWAY_WAIT = Duration.ofSeconds(10);
    private static final long POLL_MILLIS = 500;

    private final LocalNode node;
    private final Recipe recipe;
    private final Volume volume;
    private final MemberList members;
    private final long startedAt = System.nanoTime();

    /** Null unless the server is stopped, and its position has been read. */
    private @Nullable Recovery recovery;

    /** @param members the ids that a recovery waits for, or an empty list if the recipe has no position command */
    public MemberSupervisor(LocalNode node, Recipe recipe, Volume volume, List<Integer> members) {
        if (!members.isEmpty() && !members.contains(node.id())) {
            throw new IllegalArgumentException("--members does not include this node, whose ID is " + node.id());
        }
        this.node = node;
        this.recipe = recipe;
        this.volume = volume;
        this.members = new MemberList(members);
    }

    /** Runs until the thread is interrupted, or an exception is thrown. The volume must have been validated. */
    public void run() throws IOException, InterruptedException {
        while (true) {
            if (volume.epochFile().epoch().isEmpty()) {
                prepareFirstStart();
            }
            volume.write(Entry.HOST, node.description().host());
            try (Membership membership = new Membership(node, volume.epochFile(), status("", ""))) {
                while (true) {
                    serve(membership, awaitRole(membership));
                }
            } catch (AbandonedException e) {
                recovery = null;
                volume.abandon(node.log());
            }
        }
    }

    private void prepareFirstStart() throws IOException, InterruptedException {
        Stats stats = awaitStats();
        if (!stats.bootstrapPolicy().equals("once")) {
            throw SupervisorException.refused("--volume needs a namespace with the bootstrap policy once, but "
                    + node.client().namespace() + " has " + stats.bootstrapPolicy());
        }
        for (Entry entry : Entry.values()) {
            volume.write(entry, "");
        }
        if (volume.hasData()) {
            node.log().accept("adopting the data in " + volume.data());
            volume.write(Entry.CLUSTER, "adopted");
            volume.write(Entry.ADOPTING, "true");
            volume.epochFile().adopt(stats.revision().epoch());
        }
    }

    private Stats awaitStats() throws InterruptedException {
        while (true) {
            try {
                return node.client().stats();
            } catch (GatewayException e) {
                if (!e.isTransient()) {
                    throw e;
                }
                node.log().accept("waiting for the gateway: " + e.getMessage());
                Thread.sleep(recipe.checkInterval().toMillis());
            }
        }
    }

    private Role awaitRole(Membership membership) throws IOException, InterruptedException, AbandonedException {
        while (true) {
            Optional<ClusterStart> start = membership.start();
            if (start.isPresent()
                    && start.get().bootstrap()
                    && !start.get().restart()
                    && volume.read(Entry.CLUSTER).isEmpty()) {
                volume.write(Entry.CLUSTER, UUID.randomUUID().toString());
                return Role.BOOTSTRAP;
            }
            Optional<Peers> peers = membership.peers();
            Optional<Role> role =
                    peers.isPresent() ? findRole(membership, start, peers.get()) : findRoleWithoutGateway();
            if (role.isPresent()) {
                return role.get();
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    private Optional<Role> findRoleWithoutGateway() throws IOException {
        if (System.nanoTime() - startedAt < GATEWAY_WAIT.toNanos()) {
            return Optional.empty();
        }
        Optional<Role> role = startRule(false).withoutGateway();
        node.log().accept(role.isPresent() ? "continuing without the gateway" : "waiting for the gateway");
        return role;
    }

    private Optional<Role> findRole(Membership membership, Optional<ClusterStart> start, Peers peers)
            throws IOException, InterruptedException, AbandonedException {
        ClusterView view = peers.view();
        // The node stopped before it recorded the reply to its ready report, so only the gateway knows the outcome.
        boolean isCreator = start.filter(ClusterStart::bootstrap).isPresent()
                && !volume.epochFile().hasBeenReady();
        if (isCreator && !(view.bootstrapConfirmed() && view.bootstrapNodeId().equals(OptionalInt.of(node.id())))) {
            throw new AbandonedException();
        }
        Optional<String> conflict = peers.findConflict(volume.read(Entry.CLUSTER));
        if (conflict.isPresent()) {
            return keepWaiting(membership, conflict.get());
        }
        Optional<Role> role = startRule(isCreator).withGateway(!peers.ready().isEmpty());
        if (role.isPresent()) {
            if (volume.read(Entry.CLUSTER).isEmpty()) {
                volume.write(Entry.CLUSTER, peers.cluster());
            }
            return start.flatMap(known -> role);
        }
        if (recipe.position().isEmpty() || !view.bootstrapConfirmed()) {
            node.log().accept("waiting for a ready member");
            membership.publish(status("", ""));
            return Optional.empty();
        }
        if (recovery == null) {
            recovery = new Recovery(node.id(), members, readPosition(membership), new SecureRandom());
        }
        Optional<String> missing = recovery.advance(peers.statuses());
        return missing.isPresent() ? keepWaiting(membership, missing.get()) : Optional.of(Role.RECOVER);
    }

    private StartRule startRule(boolean isCreator) throws IOException {
        // While a cluster is being adopted, members may be running that the gateway does not list.
        boolean usesRecovery =
                recipe.position().isPresent() && volume.read(Entry.ADOPTING).isEmpty();
        return new StartRule(
                volume.hasData(),
                isCreator || volume.epochFile().hasBeenReady(),
                !volume.read(Entry.BLOCKED).isEmpty(),
                usesRecovery);
    }

    private Optional<Role> keepWaiting(Membership membership, String missing) throws IOException {
        volume.write(Entry.BLOCKED, "true");
        node.log().accept("waiting for " + missing);
        membership.publish(status("", missing));
        return Optional.empty();
    }

    /** Has no timeout, because the command may have to replay a long log. */
    private long readPosition(Membership membership) throws IOException, InterruptedException {
        if (!volume.hasData()) {
            return Recovery.NO_DATA;
        }
        keepWaiting(membership, "its position command");
        Subprocess.Result result = Subprocess.runHook(
                recipe.position().orElseThrow(), variables(membership, Role.JOIN), ChronoUnit.FOREVER.getDuration());
        if (result.status() != 0 || !result.lastLine().matches(Recovery.POSITION)) {
            throw SupervisorException.failed(
                    "the position command must print a number, but ended with " + result.describe());
        }
        return Long.parseLong(result.lastLine());
    }

    /** Runs the server, and returns after it has been stopped for a recovery. */
    private void serve(Membership membership, Role role) throws IOException, InterruptedException, AbandonedException {
        recovery = null;
        node.log().accept("starting node " + node.id() + " in the role " + role.label());
        HealthCheck check = new HealthCheck(recipe, node.log());
        Subprocess server = Subprocess.startServer(recipe.command(), variables(membership, role));
        try {
            volume.recordServer(server.handle());
            if (role == Role.BOOTSTRAP) {
                membership.guardBootstrap(server);
            }
            for (Role checkRole = role; !(check.hasLostQuorum() && canRecover(membership)); ) {
                membership.publish(status(role.label(), ""));
                server.requireRunningFor(check.delay());
                membership.requireOpen();
                check.run(variables(membership, checkRole));
                if (check.isReady()) {
                    volume.write(Entry.BLOCKED, "");
                    volume.write(Entry.ADOPTING, "");
                    checkRole = Role.RESTART; // No hook may create a cluster again.
                }
                membership.report(check);
            }
            volume.write(Entry.ADOPTING, ""); // All members are supervised now, so none can be running unlisted.
            node.log().accept("no member has a quorum; stopping the server for a recovery");
        } finally {
            membership.reportStopping();
            server.stop(recipe.stopTimeout(), node.log());
        }
    }

    /** While a member is missing, no recovery can finish, but the running servers may still regain their quorum. */
    private boolean canRecover(Membership membership) {
        return recipe.position().isPresent()
                && !membership.isReportPending()
                && membership
                        .peers()
                        .filter(peers -> peers.view().bootstrapConfirmed()
                                && peers.ready().isEmpty())
                        .filter(peers -> peers.statuses().keySet().containsAll(members.without(node.id())))
                        .isPresent();
    }

    private SupervisorStatus status(String role, String waitingFor) throws IOException {
        String offer = recovery == null ? "" : recovery.offer();
        return new SupervisorStatus(volume.read(Entry.CLUSTER), members.text(), role, offer, waitingFor);
    }

    /** Returns the environment of the server or a hook, and stores the addresses for a start without the gateway. */
    private Map<String, String> variables(Membership membership, Role role) throws IOException {
        Optional<Peers> peers = membership.peers();
        List<Node> live = peers.map(Peers::live).orElse(List.of());
        String known = Peers.format(
                live.stream().filter(peer -> peer.id() != node.id()).toList(), volume.read(Entry.PEERS));
        try {
            volume.write(Entry.PEERS, known);
        } catch (IOException e) { // A server on a full disk may still serve reads.
            node.log().accept("cannot store the peers' addresses: " + e);
        }
        String ready = Peers.format(peers.map(Peers::ready).orElse(List.of()), "");
        Map<String, String> variables = new HashMap<>(node.variables());
        variables.put("ROLLCALL_ROLE", role.label());
        variables.put("ROLLCALL_DATA", volume.data().toString());
        variables.put("ROLLCALL_PEERS", (ready.isEmpty() ? known : ready).replaceAll("\\d+=", ""));
        variables.put("ROLLCALL_NODES", Peers.format(live, ""));
        return variables;
    }
}
