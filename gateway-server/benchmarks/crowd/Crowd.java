import io.rollcall.client.ClusterMember;
import io.rollcall.client.ClusterView;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.NodeCredentials;
import io.rollcall.client.NodeDescription;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Scanner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The Java members of crowd.py. Each argument is a directory with the credentials of one member. The program reads one
 * command per line, and prints a line of JSON when every member has seen the command's effect. This file is compiled
 * against the client of each build, so it uses only the public API.
 */
public final class Crowd {
    private static final String HOST = "127.0.0.1";
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final int CHANGES_PER_SECOND = 20;
    private static final int TIMED_UPDATES = 120;
    // The number of node updates between two leader changes. The gateway sends changes to watchers in periodic batches.
    // At 20 updates per second, 33 updates do not take a whole number of seconds, so the leader changes fall at varying
    // times within the batch period.
    private static final int UPDATES_PER_LEADER_CHANGE = 33;

    // Each phase of the benchmark makes the members publish ports from a higher range. The ports in a member's view of
    // the cluster therefore show which phase's updates it has received. member.py has the same values for the first two
    // ranges.
    private static final int FIRST_FORMED_PORT = 10_000;
    private static final int FIRST_UPDATED_PORT = 20_000;
    private static final int FIRST_TIMED_PORT = 30_000;

    private final List<GatewayClient> clients;
    private final List<ClusterMember> members = new ArrayList<>();

    /** For each member, the changes whose delivery is being timed and that the member has not received yet. */
    private final List<Queue<TimedChange>> unseen = new ArrayList<>();

    private int lastTerm;

    private Crowd(String[] directories) {
        clients = Stream.of(directories)
                .map(directory -> NodeCredentials.fromDirectory(Path.of(directory)))
                .map(credentials ->
                        GatewayClient.builder().credentials(credentials).build())
                .toList();
    }

    public static void main(String[] arguments) {
        try {
            Crowd crowd = new Crowd(arguments);
            System.out.println("started");
            for (Scanner input = new Scanner(System.in); input.hasNextLine(); ) {
                System.out.println(crowd.execute(input.nextLine()));
            }
        } catch (Exception | Error e) {
            e.printStackTrace();
            System.exit(1); // Any remaining thread would keep the process running, and crowd.py waiting.
        }
    }

    private List<?> execute(String command) throws Exception {
        switch (command) {
            case "form" -> form();
            case "update" -> update();
            case "time-busy-cluster" -> {
                return timeBusyCluster();
            }
            case "time-leader-change" -> {
                return awaitAll(List.of(changeLeader()));
            }
            default -> throw new IllegalArgumentException("unknown command " + command);
        }
        return List.of();
    }

    private void form() throws Exception {
        ExecutorService starters = Executors.newCachedThreadPool();
        List<Future<ClusterMember>> started = new ArrayList<>();
        Pacer pacer = new Pacer();
        for (GatewayClient client : clients) {
            pacer.awaitTurn();
            int port = FIRST_FORMED_PORT + started.size();
            started.add(starters.submit(() -> {
                ClusterMember member = client.join(NodeDescription.of(HOST, port));
                member.start(start -> {});
                return member;
            }));
        }
        starters.shutdown();
        members.addAll(awaitAll(started));
        awaitMembers(FIRST_FORMED_PORT);
    }

    private void update() throws Exception {
        Pacer pacer = new Pacer();
        for (ClusterMember member : members) {
            pacer.awaitTurn();
            member.update(NodeDescription.of(HOST, FIRST_UPDATED_PORT + member.nodeId()));
        }
        awaitMembers(FIRST_UPDATED_PORT);
    }

    /** Waits until each member sees that all members are ready, and have at least the given port. */
    private void awaitMembers(int firstPort) throws Exception {
        for (ClusterMember member : members) {
            member.awaitView(view -> countReady(view, firstPort) == members.size(), TIMEOUT);
        }
    }

    private static long countReady(ClusterView view, int firstPort) {
        return view.nodes().values().stream()
                .filter(node -> node.port() >= firstPort && !node.joining())
                .count();
    }

    /** Returns the delays of a series of updates, and the delays of a few leader changes among them. */
    private List<List<Double>> timeBusyCluster() throws Exception {
        List<Future<Double>> updates = new ArrayList<>();
        List<Future<Double>> leaderChanges = new ArrayList<>();
        addListeners();
        Pacer pacer = new Pacer();
        for (int number = 1; number <= TIMED_UPDATES; number++) {
            pacer.awaitTurn();
            updates.add(changePort(members.get(number % members.size()), FIRST_TIMED_PORT + number));
            if (number % UPDATES_PER_LEADER_CHANGE == 0) {
                leaderChanges.add(changeLeader());
            }
        }
        return List.of(awaitAll(updates), awaitAll(leaderChanges));
    }

    private Future<Double> changePort(ClusterMember member, int port) {
        Future<Double> delay = startTimer(view ->
                view.find(member.nodeId()).filter(node -> node.port() >= port).isPresent());
        member.update(NodeDescription.of(HOST, port));
        return delay;
    }

    private Future<Double> changeLeader() {
        int term = ++lastTerm;
        ClusterMember leader = members.get(term % members.size());
        Future<Double> delay =
                startTimer(view -> view.term() >= term && view.leaderId().isPresent());
        leader.reportLeader(leader.nodeId(), OptionalLong.of(term));
        return delay;
    }

    /** Returns the milliseconds from now until the last member has received a view that meets the condition. */
    private Future<Double> startTimer(Predicate<ClusterView> condition) {
        addListeners();
        TimedChange change = new TimedChange(condition, members.size());
        unseen.forEach(changes -> changes.add(change));
        return change.delay;
    }

    /**
     * Adds the listeners that time the delivery of changes. They are added only when the first measurement needs them,
     * so that they cost no CPU time in the earlier phases.
     */
    private void addListeners() {
        if (unseen.isEmpty()) {
            for (ClusterMember member : members) {
                Queue<TimedChange> changes = new ConcurrentLinkedQueue<>();
                unseen.add(changes);
                member.watch(view -> changes.removeIf(change -> change.recordIfVisible(view)));
            }
        }
    }

    private static <T> List<T> awaitAll(List<Future<T>> futures) throws Exception {
        List<T> results = new ArrayList<>();
        for (Future<T> future : futures) {
            results.add(future.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
        }
        return results;
    }

    /**
     * Paces a loop at a fixed rate. If one iteration is late, the following ones run without waiting until the loop is
     * back on schedule.
     */
    private static final class Pacer {
        private long nextTurn = System.nanoTime();

        void awaitTurn() throws InterruptedException {
            TimeUnit.NANOSECONDS.sleep(nextTurn - System.nanoTime());
            nextTurn += TimeUnit.SECONDS.toNanos(1) / CHANGES_PER_SECOND;
        }
    }

    private static final class TimedChange {
        private final long start = System.nanoTime();
        private final CompletableFuture<Double> delay = new CompletableFuture<>();
        private final Predicate<ClusterView> condition;
        private final AtomicInteger remainingMembers;

        TimedChange(Predicate<ClusterView> condition, int members) {
            this.condition = condition;
            this.remainingMembers = new AtomicInteger(members);
        }

        boolean recordIfVisible(ClusterView view) {
            boolean isVisible = condition.test(view);
            if (isVisible && remainingMembers.decrementAndGet() == 0) {
                delay.complete((System.nanoTime() - start) / 1e6);
            }
            return isVisible;
        }
    }
}
