package io.rollcall.pekko;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueType;
import io.rollcall.client.ClusterMember;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.SessionListener;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.ConfigurationException;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.Props;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.event.Logging;
import org.apache.pekko.event.LoggingAdapter;
import org.jspecify.annotations.Nullable;

/**
 * Ties the node's session at the gateway to its actor system. The session is closed when the actor system terminates,
 * and the actor system is shut down when the session ends.
 */
final class Membership implements Extension {
    /** The reasons with which Pekko shuts down an actor system although nobody has asked it to. */
    private static final Set<CoordinatedShutdown.Reason> FAILURE_REASONS = Set.of(
            CoordinatedShutdown.clusterDowningReason(),
            CoordinatedShutdown.clusterJoinUnsuccessfulReason(),
            CoordinatedShutdown.incompatibleConfigurationDetectedReason());

    private final ExtendedActorSystem system;
    private final Cluster cluster;
    private final CoordinatedShutdown shutdown;
    private final LoggingAdapter log;
    private final CompletableFuture<Done> ready = new CompletableFuture<>();
    private final CompletableFuture<Done> left = new CompletableFuture<>();

    /**
     * The error for which this extension has shut down the actor system, or null if it has not done so. When the node
     * deregisters, it reports this error to the gateway as a failure (H2).
     */
    private volatile @Nullable Throwable failure;

    /** The reason that {@link CoordinatedShutdown} logs. The file reference.conf refers to this class by name. */
    private enum RollcallReason implements CoordinatedShutdown.Reason {
        ROLLCALL_MEMBERSHIP_ENDED
    }

    private Membership(ExtendedActorSystem system) {
        this.system = system;
        this.cluster = Cluster.get(system);
        this.shutdown = CoordinatedShutdown.get(system);
        this.log = Logging.getLogger(system.eventStream(), Rollcall.class);
    }

    static Membership start(ExtendedActorSystem system) {
        Config config = system.settings().config();
        if (config.getString("pekko.remote.artery.transport").equalsIgnoreCase("aeron-udp")) {
            throw new ConfigurationException("pekko.remote.artery.transport must be tcp or tls-tcp, so that a waiting"
                    + " node can check whether this member is still running.");
        }
        if (config.getBoolean("rollcall.peer-tls")) {
            PeerTlsProvider.requireInUse(system);
        }
        Membership membership = new Membership(system);
        membership.checkClusterSettings();
        membership.register();
        return membership;
    }

    CompletionStage<Done> ready() {
        return ready.minimalCompletionStage();
    }

    private void checkClusterSettings() {
        Config config = system.settings().config();
        if (!config.getList("pekko.cluster.seed-nodes").isEmpty()) {
            throw new ConfigurationException("pekko.cluster.seed-nodes must be empty, because the first seed node could"
                    + " create a second cluster. Rollcall provides the seed nodes.");
        }
        if (config.getString("pekko.cluster.downing-provider-class").isEmpty()) {
            log.warning("After a member crashes, new members cannot become Up until an operator downs it. Set"
                    + " pekko.cluster.downing-provider-class to"
                    + " org.apache.pekko.cluster.sbr.SplitBrainResolverProvider.");
        }
    }

    private void register() {
        NodeDescription description = SeedNode.describe(cluster.selfUniqueAddress());
        GatewayClient client = newClient(system);
        closeAfterLeaving(client);
        ClusterMember member =
                client.join(description, SessionListener.onEnd(reason -> stop(new IllegalStateException(reason))));
        try {
            startThread(() -> join(member));
        } catch (Throwable e) {
            client.close();
            throw e;
        }
    }

    static GatewayClient newClient(ActorSystem system) {
        Config config = system.settings().config();
        return GatewayClient.builder().settings(name -> setting(config, name)).build();
    }

    private static String setting(Config config, String name) {
        String path = "rollcall." + name;
        return config.getValue(path).valueType() == ConfigValueType.LIST
                ? String.join(",", config.getStringList(path))
                : config.getString(path);
    }

    /**
     * Deregisters only after the node has left the cluster. If the last member deregistered earlier, a waiting node
     * could create the next cluster while that member still runs its singletons (B4).
     */
    private void closeAfterLeaving(GatewayClient client) {
        // Look for the cause at once, before the application can react to the end by terminating the actor system.
        CompletionStage<Optional<Throwable>> ended = left.thenApply(_ -> findFailure());
        CompletionStage<Done> closed = ended.thenApplyAsync(
                cause -> {
                    cause.ifPresentOrElse(client::fail, client::close);
                    ready.completeExceptionally(new IllegalStateException("the node stopped before it was ready"));
                    return Done.done();
                },
                this::startThread);
        // Detect that the node has left the cluster even if CoordinatedShutdown does not run. Pekko calls this callback
        // in that case too.
        cluster.registerOnMemberRemoved((Runnable) () -> left.complete(Done.done()));
        shutdown.addTask(CoordinatedShutdown.PhaseBeforeActorSystemTerminate(), "rollcall-deregister", () -> {
            left.complete(Done.done());
            return closed;
        });
    }

    /** Returns the failure that has made the node leave its cluster, or empty if the node was asked to leave (H2). */
    private Optional<Throwable> findFailure() {
        if (failure != null) {
            return Optional.of(failure);
        }
        // If a member is downed, or its cluster actors or its guardian fail, Pekko stops the member first, and runs
        // CoordinatedShutdown later or never. A requested stop has a reason by now, unless the application has
        // configured ActorSystem.terminate to skip CoordinatedShutdown.
        boolean isRequested = shutdown.getShutdownReason()
                .map(reason -> !FAILURE_REASONS.contains(reason))
                .orElseGet(system::isTerminating);
        return isRequested ? Optional.empty() : Optional.of(new IllegalStateException("Pekko has stopped this member"));
    }

    private void join(ClusterMember member) {
        try {
            Props reporter = Props.create(LeaderReporter.class, cluster, member);
            system.systemActorOf(reporter, "rollcallLeaderReporter");
            new ClusterJoiner(cluster, member, log).join();
            cluster.registerOnMemberUp((Runnable) () -> system.dispatcher().execute(() -> ready.complete(Done.done())));
        } catch (Throwable e) {
            stop(new IllegalStateException("the node cannot join the cluster: " + e.getMessage(), e));
        }
    }

    /**
     * Shuts down the actor system, because the node must leave its cluster. An actor system can join only once, so it
     * cannot keep running and join another cluster.
     */
    private void stop(IllegalStateException cause) {
        synchronized (this) {
            if (left.isDone() || shutdown.getShutdownReason().isPresent()) {
                return;
            }
            log.error("Shutting down the actor system, because {}", cause.getMessage());
            failure = Objects.requireNonNullElse(cause.getCause(), cause);
            shutdown.runAll(RollcallReason.ROLLCALL_MEMBERSHIP_ENDED);
        }
        ready.completeExceptionally(cause);
    }

    /**
     * Runs a task on a new thread. The tasks make blocking calls to the gateway, so they must not run on one of Pekko's
     * dispatchers.
     */
    private void startThread(Runnable task) {
        Thread.ofPlatform().name(system.name() + "-rollcall").start(task);
    }
}
