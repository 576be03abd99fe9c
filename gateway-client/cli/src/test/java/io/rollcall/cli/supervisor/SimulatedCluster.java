package io.rollcall.cli.supervisor;

import io.rollcall.cli.supervisor.Decision.Action;
import io.rollcall.cli.supervisor.Observation.Health;
import io.rollcall.cli.supervisor.Observation.Namespace;
import io.rollcall.cli.supervisor.Observation.Server;
import io.rollcall.cli.supervisor.Observation.Session;
import io.rollcall.cli.supervisor.SimulatedMachine.Data;
import io.rollcall.cli.supervisor.SimulatedMachine.Run;
import io.rollcall.cli.supervisor.VolumeState.Phase;
import io.rollcall.net.HostPort;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Acts on the decisions of {@link MemberRules}, and checks what they do to the data. With {@code --position}, the servers
 * behave like Galera: they commit writes in one order but at different times, and restore their last quorum only if all
 * of its members restart. Without that option, they recover by themselves, like etcd.
 */
final class SimulatedCluster {
    static final String OUTSIDER = "outsider";

    /** An ID that no member has, but that is in {@code --members} if the cluster needs no recovery. */
    static final int SPARE_ID = 7;

    final SplittableRandom random;
    final SimulatedGateway gateway;
    final List<SimulatedMachine> members;
    final MemberOptions options;
    Set<SimulatedMachine> quorum = Set.of();
    String serverCluster = "";
    boolean isCalm;

    /** Whether an operator's recovery is waiting for its first successful check. */
    boolean mayForce;

    private final long seed;
    private final Map<String, Integer> counts;

    SimulatedCluster(long seed, Map<String, Integer> counts) {
        this.seed = seed;
        this.counts = counts;
        random = new SplittableRandom(seed);
        gateway = new SimulatedGateway(random);
        List<Integer> ids =
                IntStream.rangeClosed(1, random.nextInt(2, 6)).boxed().toList();
        members =
                ids.stream().map(id -> new SimulatedMachine(id, "member" + id)).toList();
        options = new MemberOptions(ids, random.nextInt(4) > 0, false, random.nextBoolean(), true);
    }

    boolean usesRecovery() {
        return options.usesRecovery();
    }

    private MemberOptions optionsOf(SimulatedMachine machine) {
        List<Integer> ids = new ArrayList<>(options.members());
        ids.add(machine.id);
        if (!usesRecovery()) {
            ids.add(SPARE_ID);
        }
        ids.removeAll(machine.omittedMembers);
        return new MemberOptions(ids, usesRecovery(), false, options.holdsCredentials(), true);
    }

    void step(SimulatedMachine machine) {
        gateway.sweep(machine.id);
        if (machine.run == null) {
            if (machine.refusal == null) {
                machine.run = new Run();
                machine.run.decision = Decision.initial(machine.state);
            }
            return;
        }
        if (machine.role() != null) {
            runServer(machine);
        }
        Observation now = observe(machine);
        var self = new MemberRules.Self(
                machine.id, "node/" + machine.id, new HostPort(machine.host, 1), optionsOf(machine));
        machine.run.decision = MemberRules.decide(self, machine.run.decision, now);
        act(machine, machine.run, now);
    }

    private Observation observe(SimulatedMachine machine) {
        Run run = machine.run;
        run.uptime = run.uptime.plusSeconds(5);
        Session session = run.connection == null ? Session.NONE : gateway.call(run.connection);
        return new Observation(
                machine.data != null || run.role != null,
                machine.ca,
                session,
                machine.isConnected ? Optional.of(new Namespace(gateway.epoch, "once")) : Optional.empty(),
                session == Session.REGISTERED ? Optional.of(gateway.view(run.connection, isCalm)) : Optional.empty(),
                Optional.ofNullable(run.role).map(role -> new Server(role, check(machine))),
                run.decision.action() == Action.READ_POSITION
                        ? OptionalLong.of(machine.data.position())
                        : OptionalLong.empty(),
                run.uptime,
                new UUID(random.nextLong(), random.nextLong()));
    }

    private Health check(SimulatedMachine machine) {
        Run run = machine.run;
        boolean works = quorum.contains(machine)
                || (machine.data != null && machine.data.cluster().equals("restored"));
        boolean isReady = works && (run.hasPassed || random.nextBoolean());
        run.hasPassed |= isReady;
        boolean hasLostQuorum = !works && (run.hasPassed || !run.isSilent) && random.nextBoolean();
        return new Health(
                run.hasPassed, isReady, hasLostQuorum, isReady ? machine.data.cluster() : "", OptionalLong.empty(), "");
    }

    private void act(SimulatedMachine machine, Run run, Observation now) {
        Decision decision = run.decision;
        boolean wasMember = machine.state.phase() == Phase.MEMBER;
        boolean isHealthy =
                now.server().filter(server -> server.health().isReady()).isPresent();
        boolean isReady = isHealthy && decision.action() == Action.SERVE;
        require(isReady || !(wasMember && isHealthy && quorum.contains(machine)), "a healthy member was stopped");
        require(!isReady || quorum.contains(machine), "two clusters are listed as one");
        machine.state = decision.state();
        mayForce &= !isReady;
        require(!isReady || quorum.stream().allMatch(it -> it.ca.equals(machine.ca)), "the members use different CAs");
        require(!decision.missingCa().equals(OUTSIDER), "a member has requested an outsider's CA");
        require(
                usesRecovery() || !wasMember || !decision.message().contains("--members"),
                "a member that a quorum may need is waiting for a list");
        if (!decision.missingCa().isEmpty() && random.nextBoolean()) {
            machine.ca = decision.missingCa();
        }
        if (now.session() == Session.REGISTERED) {
            gateway.publish(run.connection, decision.status(), isReady);
        } else if (now.session() == Session.UNAVAILABLE && random.nextInt(4) == 0) {
            gateway.leave(run.connection); // A lease expires only after its node has noticed the outage.
        } else if (now.session() == Session.EPOCH_ENDED && wasMember) {
            machine.mustNotStart = "a member of an ended epoch";
        }
        switch (decision.action()) {
            case REGISTER -> run.connection = new SimulatedGateway.Connection(machine);
            case START -> startServer(machine, decision);
            case STOP -> stopServer(machine);
            case START_OVER -> {
                require(!wasMember, "a member's data was moved aside");
                stop(machine);
                machine.data = null;
                machine.savedQuorum = null;
            }
            case ABORT -> stop(machine);
            case REFUSE -> {
                stop(machine);
                machine.refusal = decision.message();
            }
            default -> {}
        }
    }

    private void startServer(SimulatedMachine machine, Decision decision) {
        Role role = decision.role().orElseThrow();
        count(role.label());
        require(decision.status().isRestart() == (role == Role.RESTART), "the gateway would misread the role");
        require(machine.mustNotStart == null, "a server has started on " + machine.mustNotStart);
        require(!decision.seeds().containsValue(OUTSIDER + ":1"), "a node outside the cluster has become a peer");
        long clusters = decision.peers().stream()
                .flatMap(peers -> peers.ready(Cluster.NONE).stream())
                .map(peer -> peer.cluster().id())
                .distinct()
                .count();
        require(clusters < 2, "a node has chosen between two clusters");
        require(role != Role.BOOTSTRAP || !gateway.isConfirmed, "a second cluster was bootstrapped");
        require(role != Role.FORCE || mayForce, "an operator's recovery was repeated");
        Run run = machine.run;
        if (role == Role.BOOTSTRAP || (role == Role.FORCE && machine.ca.isEmpty())) {
            machine.ca = decision.state().cluster().id();
        }
        require(!machine.ca.isEmpty(), "a server has started without a CA");
        run.role = role;
        run.hasFormed = false;
        run.hasPassed = false;
        // Two silent servers cannot be distinguished from a working cluster with a broken check.
        run.isSilent = (role == Role.JOIN || role == Role.RESTART) && machine.id == 1 && random.nextBoolean();
    }

    private void runServer(SimulatedMachine machine) {
        Run run = machine.run;
        Set<SimulatedMachine> saved = machine.savedQuorum;
        boolean isForeign = machine.data != null && !machine.data.cluster().equals(serverCluster);
        if (quorum.contains(machine)) {
            machine.data = new Data(serverCluster, highestPosition() + (run.hasPassed ? random.nextInt(2) : 0));
        } else if (run.role != Role.JOIN && run.role != Role.RESTART && !run.hasFormed) {
            formAlone(machine);
        } else if (isForeign
                || machine.state.cluster().epoch() != gateway.epoch
                || machine.state.cluster().id().equals("false")) {
            count("fenced"); // The recipes keep servers with different cluster IDs apart.
        } else if (usesRecovery()
                && saved != null
                && saved.stream().allMatch(it -> it.savedQuorum == saved && mayRestore(it))) {
            form(saved);
        } else if (!quorum.isEmpty() && random.nextBoolean()) {
            machine.data = new Data(serverCluster, highestPosition());
            machine.unmountedData = null;
            machine.unmountedState = null;
            setQuorum(Stream.concat(quorum.stream(), Stream.of(machine)).collect(Collectors.toSet()));
        } else if (!usesRecovery() && quorum.isEmpty()) {
            Set<SimulatedMachine> voters = members.stream()
                    .filter(it -> it.positionIn(serverCluster) >= 0)
                    .collect(Collectors.toSet());
            if (voters.stream().allMatch(it -> it.role() != null && it.data != null)) {
                form(voters);
            }
        }
    }

    private static boolean mayRestore(SimulatedMachine machine) {
        return machine.role() != null
                && machine.data != null
                && (machine.role() == Role.RESTART || machine.run.hasFormed);
    }

    private void formAlone(SimulatedMachine machine) {
        if (machine.role() == Role.RECOVER) {
            require(machine.positionIn(serverCluster) == highestPosition(), "a member that is behind has recovered");
        } else {
            serverCluster = Long.toHexString(random.nextLong());
            machine.data = new Data(serverCluster, 0);
        }
        machine.run.hasFormed = true;
        form(Set.of(machine));
    }

    private void form(Set<SimulatedMachine> first) {
        require(quorum.isEmpty(), "two clusters are running");
        setQuorum(new HashSet<>(first));
    }

    private void setQuorum(Set<SimulatedMachine> next) {
        quorum = next;
        next.forEach(member -> member.savedQuorum = next);
    }

    private long highestPosition() {
        return members.stream()
                .mapToLong(member -> member.positionIn(serverCluster))
                .max()
                .orElseThrow();
    }

    private void stopServer(SimulatedMachine machine) {
        machine.run.role = null;
        Set<SimulatedMachine> rest = new HashSet<>(quorum);
        if (rest.remove(machine)) {
            // After a clean stop, even a single member keeps the quorum.
            setQuorum(rest.size() > 1 || random.nextBoolean() ? rest : Set.of());
        }
    }

    void stop(SimulatedMachine machine) {
        if (machine.run != null && machine.isConnected) {
            gateway.leave(machine.run.connection);
        }
        crash(machine);
    }

    /** The service starts again after a reboot, even if it was refused before. */
    void crash(SimulatedMachine machine) {
        if (machine.run != null) {
            stopServer(machine);
        }
        machine.run = null;
        machine.refusal = null;
    }

    void crashAll() {
        quorum = Set.of();
        members.forEach(this::crash);
    }

    void count(String event) {
        counts.merge(event, 1, Integer::sum);
    }

    void require(boolean condition, String violation) {
        if (!condition) {
            throw new AssertionError("seed " + seed + ": " + violation + "\n" + options + members);
        }
    }
}
