package io.rollcall.client.internal.connection;

import io.grpc.CallOptions;
import io.grpc.Deadline;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.rollcall.client.internal.concurrent.SharedThreads;
import io.rollcall.client.internal.credentials.Validity;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.HealthCheckRequest;
import io.rollcall.v1.HealthCheckResponse;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Holds one gRPC channel for each configured gateway address. Calls use the preferred address until it fails, at which
 * point the next address becomes preferred. About five minutes after such a failover, the pool probes the first
 * (primary) address. If the gateway there responds, and has not lost contact with etcd, the pool switches back to it.
 *
 * <p>If a call to a host name with several IP addresses times out, the pool tries those addresses individually before
 * it moves to the next configured address. See {@link HostAddresses}.
 *
 * <p>When the credentials change, new calls use new connections, and the old connections close after their last call.
 * Thread-safe: mutable state is guarded by {@code this}.
 */
public final class ChannelPool implements AutoCloseable {

    private static final Duration FAILBACK_DELAY = Duration.ofMinutes(5);
    private static final long HEALTH_CHECK_TIMEOUT_MILLIS = 2_000;

    private final Supplier<Dialer> dialers;
    private final Supplier<List<String>> stamps;
    private final RandomGenerator random;
    private final LongSupplier nanoClock;
    private final HandshakeTimeout handshakeTimeout;
    private final GatewaySearch search;
    private final Map<Target, ServerChannel> channels = new HashMap<>();
    private final Map<Target, HostAddresses> hosts = new ConcurrentHashMap<>();
    private final Function<Target, HostAddresses> newHost;
    private volatile List<Target> targets;
    private @Nullable Dialer current;
    private int preferred;
    /**
     * The IP addresses of the preferred host name that have not failed yet, starting with the one in use. Normally this
     * is empty, and gRPC chooses an IP address itself. After a failure such as a timeout, gRPC might choose the same
     * one again, so the pool fills this queue and tries each IP address in turn.
     */
    private final Deque<Target> alternatives = new ArrayDeque<>();
    /**
     * The time of the next probe of the primary address, as a {@code nanoTime} value. Used only after a failover to
     * another address.
     */
    private long nextProbeAt;

    private boolean isProbing;
    private boolean hasFailedOver;
    private boolean closed;

    /**
     * @param targets the addresses, in order of preference
     * @param stamps supplies a value that changes whenever a credential file changes
     */
    public ChannelPool(
            List<Target> targets, Supplier<Dialer> dialers, Supplier<List<String>> stamps, RandomGenerator random) {
        this(targets, dialers, stamps, random, System::nanoTime, Target::resolve, SharedThreads.INSTANCE);
    }

    public ChannelPool(
            List<Target> targets,
            Supplier<Dialer> dialers,
            Supplier<List<String>> stamps,
            RandomGenerator random,
            LongSupplier nanoClock,
            Function<Target, List<Target>> resolver,
            Executor lookups) {
        this.targets = List.copyOf(targets);
        this.dialers = dialers;
        this.stamps = stamps;
        this.random = random;
        this.nanoClock = nanoClock;
        this.handshakeTimeout = new HandshakeTimeout(nanoClock);
        this.newHost = target -> new HostAddresses(() -> resolver.apply(target), lookups);
        this.search = new GatewaySearch(this, random, nanoClock);
        OpenClients.add();
    }

    /** Returns a new pool with this one's addresses and credentials. This pool may already be closed. */
    ChannelPool withSameSettings() {
        return new ChannelPool(targets, dialers, stamps, random);
    }

    public List<Target> targets() {
        List<Target> announced = dialers.get().targets();
        return announced.isEmpty() ? targets : announced;
    }

    GatewaySearch search() {
        return search;
    }

    /** @throws IllegalStateException if the pool is closed */
    public synchronized void requireOpen() {
        if (closed) {
            throw new IllegalStateException("the client is closed");
        }
    }

    /** Returns a value that changes whenever a credential file changes. */
    List<String> stamps() {
        return stamps.get();
    }

    /** Returns the validity periods of the client's certificate and token. */
    List<Validity> credentials() {
        return dialers.get().credentials();
    }

    /**
     * Returns the channel to the preferred address. If the credentials have changed, all existing channels are replaced
     * first.
     *
     * @throws IllegalStateException if the client was closed
     */
    synchronized ServerChannel preferred() {
        requireOpen();
        Dialer dialer = dialers.get();
        if (!Objects.equals(dialer, current)) {
            List<ServerChannel> previous = List.copyOf(channels.values());
            channels.clear();
            current = dialer;
            follow(dialer.targets());
            if (!previous.isEmpty()) {
                // The credentials have changed, so the old connections must close. Keep their streams open until the
                // new connection is established, which can take long at a busy gateway. If the heartbeat stream were
                // closed for a few seconds, the gateway would mark the node as suspected.
                channelTo(preferredTarget()).afterConnecting(() -> previous.forEach(ServerChannel::retire));
            }
        }
        return channelTo(preferredTarget());
    }

    /**
     * Adopts the gateway addresses that came with renewed credentials. If the client's current address is still among
     * them, the client stays there, because a newly added gateway may not be running yet.
     */
    private void follow(List<Target> announced) {
        if (announced.isEmpty() || announced.equals(targets)) {
            return;
        }
        int index = announced.indexOf(targets.get(preferred));
        if (index < 0) {
            alternatives.clear();
        }
        targets = announced;
        preferred = Math.max(0, index);
        hosts.keySet().retainAll(announced);
        scheduleProbe();
    }

    /** Moves the open streams to a new connection if the credentials have changed. */
    public synchronized void reconnectIfCredentialsChanged() {
        if (!closed && current != null) {
            preferred();
        }
    }

    /** See {@link Dialer#awaitRenewal}. */
    boolean awaitRenewal(Deadline deadline) {
        return dialers.get().awaitRenewal(deadline);
    }

    private Target preferredTarget() {
        return alternatives.isEmpty() ? targets.get(preferred) : alternatives.getFirst();
    }

    /**
     * Returns the number of addresses that a call can still try, counting {@code server}.
     *
     * @param tried the addresses at which the call has already failed
     * @param lookupTimeout how long to wait if the first lookup of the server's host name is still in progress
     */
    int countUntried(ServerChannel server, Set<Target> tried, Duration lookupTimeout) {
        hostOf(server.target()).awaitFirstLookup(lookupTimeout);
        Set<Target> untried = new HashSet<>();
        synchronized (this) {
            untried.addAll(alternatives);
        }
        for (Target target : targets) {
            if (!tried.contains(target)) {
                untried.add(target);
                untried.addAll(hostOf(target).alternatives());
            }
        }
        untried.removeAll(tried);
        untried.add(server.target());
        return untried.size();
    }

    private HostAddresses hostOf(Target target) {
        return hosts.computeIfAbsent(new Target(target.address()), newHost);
    }

    /**
     * Fails over from {@code server} to the next address. Does nothing if {@code server} is no longer the preferred
     * channel, for example because another thread has already failed over.
     *
     * @param tryEachAddress whether to try the IP addresses of the server's host name before the next target
     */
    void failOverFrom(ServerChannel server, boolean tryEachAddress) {
        Target failed = server.target();
        synchronized (this) {
            if (channels.get(preferredTarget()) != server) {
                return;
            }
            hasFailedOver = true;
            if (failed.isResolved()) {
                alternatives.removeFirst();
                channels.remove(failed);
            } else if (tryEachAddress) {
                // Try the host's IP addresses in reverse order. The failed call most likely used the first one.
                hostOf(failed).alternatives().forEach(alternatives::addFirst);
            }
            if (alternatives.isEmpty()) {
                if (preferred == 0) {
                    scheduleProbe();
                }
                preferred = (preferred + 1) % targets.size();
            }
        }
        hostOf(failed).refresh();
        if (failed.isResolved()) {
            // Close the channel to this single IP address. The address may have been removed from the host's DNS
            // record, and then the channel would never be used again.
            server.retire();
        }
    }

    /**
     * Records that a gateway has become unavailable. If that gateway was working until now, all of its nodes are
     * probably failing over at the same time, which slows down the other gateways. The client therefore allows more
     * time for its next TLS handshake.
     */
    void recordUnavailable(ServerChannel server) {
        if (server.hasResponded() && targets.size() > 1) {
            handshakeTimeout.recordRefusal();
        }
    }

    /**
     * After a failover, stops the pending connections to other gateways once the preferred one has responded. Those
     * gateways would otherwise spend time on handshakes that the client no longer needs.
     */
    void stopConnectingToOthers(ServerChannel server) {
        List<ServerChannel> all;
        synchronized (this) {
            if (!hasFailedOver || channels.get(preferredTarget()) != server) {
                return;
            }
            hasFailedOver = false;
            all = List.copyOf(channels.values());
        }
        all.stream().filter(other -> other != server).forEach(ServerChannel::stopConnecting);
    }

    /**
     * Moves all watches to {@code server}, which has just answered a call. Does nothing unless {@code server} is the
     * preferred channel.
     *
     * <p>A watch has no deadline, so it cannot detect a frozen gateway itself. Heartbeats and calls do time out and
     * fail over, so the watches move to whichever gateway answers them. The other channels stay open: if their gateway
     * was only slow, the client can return to it without a new handshake.
     */
    void moveWatchesTo(ServerChannel server) {
        List<ServerChannel> all;
        synchronized (this) {
            if (channels.get(preferredTarget()) != server) {
                return;
            }
            all = List.copyOf(channels.values());
        }
        all.forEach(channel -> channel.moveWatchesTo(server));
    }

    /**
     * Closes a channel, so that the next call to its address opens a new connection. Behind a load balancer, that
     * connection may reach another gateway.
     */
    void discard(ServerChannel server) {
        synchronized (this) {
            channels.remove(server.target(), server);
        }
        server.retire();
    }

    /**
     * Creates a new channel to each address other than that of {@code server}, so that the caller can look for a
     * gateway with fresher state. If only one address is configured, this method creates a second channel to that
     * address, because a load balancer may route the new connection to another gateway. The caller must close each
     * channel or pass it to {@link #switchTo}.
     */
    synchronized List<ServerChannel> dialAlternativesTo(ServerChannel server) {
        if (channels.get(server.target()) != server) {
            return List.of();
        }
        List<Target> addresses = new ArrayList<>();
        for (Target target : targets) {
            List<Target> resolved = hostOf(target).alternatives();
            addresses.addAll(resolved.isEmpty() ? List.of(target) : resolved);
            hostOf(target).refresh();
        }
        if (addresses.size() > 1) {
            addresses.remove(server.target());
        }
        Dialer dialer = Objects.requireNonNull(current);
        return addresses.stream()
                .map(address -> new ServerChannel(address, dialer, handshakeTimeout))
                .toList();
    }

    /**
     * Makes {@code next} the preferred channel, and retires all other channels so that their streams reopen there.
     *
     * @return false if nothing was changed because {@code previous} has left the pool, for example because the
     *     credentials changed or the client was closed
     */
    boolean switchTo(ServerChannel next, ServerChannel previous) {
        List<ServerChannel> replaced;
        synchronized (this) {
            if (channels.get(previous.target()) != previous) {
                return false;
            }
            replaced = List.copyOf(channels.values());
            channels.clear();
            channels.put(next.target(), next);
            preferred = targets.indexOf(new Target(next.target().address()));
            alternatives.clear();
            if (next.target().isResolved()) {
                alternatives.add(next.target());
            }
            scheduleProbe();
        }
        replaced.forEach(ServerChannel::retire);
        return true;
    }

    private void scheduleProbe() {
        nextProbeAt = nanoClock.getAsLong() + Math.round(FAILBACK_DELAY.toNanos() * (0.8 + random.nextDouble() * 0.4));
    }

    /**
     * Starts an asynchronous health check (probe) of the primary address if one is due. Does nothing unless the pool
     * has failed over to another address.
     */
    void probePrimaryIfDue() {
        ServerChannel primary;
        synchronized (this) {
            if (closed || preferred == 0 || isProbing || nanoClock.getAsLong() - nextProbeAt < 0) {
                return;
            }
            isProbing = true;
            primary = channelTo(targets.getFirst());
        }
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(HEALTH_CHECK_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
        ClientCalls.asyncUnaryCall(
                primary.channel().newCall(GatewayServiceGrpc.getHealthCheckMethod(), options),
                HealthCheckRequest.getDefaultInstance(),
                new StreamObserver<HealthCheckResponse>() {
                    @Override
                    public void onNext(HealthCheckResponse response) {
                        onProbeResult(GatewayState.of(response).isCurrent());
                    }

                    @Override
                    public void onError(Throwable failure) {
                        onProbeResult(false);
                    }

                    @Override
                    public void onCompleted() {}
                });
    }

    /**
     * Handles the result of probing the primary address. If the primary is serving current state, it becomes the
     * preferred address again, and streams on the fallback address are canceled so that they reopen on the primary.
     * Otherwise, another probe is scheduled.
     */
    private void onProbeResult(boolean isServing) {
        ServerChannel previous = null;
        synchronized (this) {
            isProbing = false;
            if (!isServing) {
                scheduleProbe();
            } else if (preferred != 0 && !closed) {
                previous = channels.remove(preferredTarget());
                alternatives.clear();
                preferred = 0;
            }
        }
        if (previous != null) {
            previous.retire();
        }
    }

    private ServerChannel channelTo(Target target) {
        Dialer dialer = Objects.requireNonNull(current, "preferred() must be called first");
        return channels.computeIfAbsent(target, address -> {
            hostOf(address).refresh();
            return new ServerChannel(address, dialer, handshakeTimeout);
        });
    }

    /** Cancels the calls in flight. The last pool also waits for the shared threads; see {@link OpenClients}. */
    @Override
    public void close() {
        List<ServerChannel> open;
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
            open = new ArrayList<>(channels.values());
            channels.clear();
        }
        open.forEach(ServerChannel::shutdownNow);
        OpenClients.remove();
    }
}
