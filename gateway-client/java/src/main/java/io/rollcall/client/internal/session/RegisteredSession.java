package io.rollcall.client.internal.session;

import io.rollcall.client.GatewayException;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.NodeSession;
import io.rollcall.client.Registration;
import io.rollcall.client.SessionListener;
import io.rollcall.client.SessionState;
import io.rollcall.client.internal.concurrent.SessionScheduler;
import io.rollcall.client.internal.connection.ClientContext;
import io.rollcall.client.internal.connection.ReplyObserver;
import io.rollcall.client.internal.connection.RetryingCalls;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.random.RandomGenerator;

/**
 * A session without the ready step, as {@code GatewayClient.register} returns it. Its first registration blocks the
 * caller. Thread-safe.
 */
public sealed class RegisteredSession implements NodeSession permits LegacySession {
    public static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

    private final RetryingCalls calls;
    final SessionLoop loop;
    private final ReplyObserver observer;

    public RegisteredSession(RetryingCalls calls, SessionLoop loop) {
        this.calls = calls;
        this.loop = loop;
        this.observer = (revision, _) -> loop.onRevision(revision);
        calls.addObserver(observer);
    }

    /** Registers the client's node, retrying for up to {@code timeout}. The session ends with the client. */
    public static <S extends NodeSession> S register(
            ClientContext client,
            NodeDescription description,
            SessionListener listener,
            Duration timeout,
            SessionScheduler scheduler,
            RandomGenerator random,
            BiFunction<RetryingCalls, SessionLoop, S> newSession) {
        SessionLoop loop = new SessionLoop(client, description, SessionOptions.IN_MEMORY, listener, scheduler, random);
        try {
            loop.join(timeout);
        } catch (Throwable e) {
            if (e instanceof GatewayException && !Thread.currentThread().isInterrupted()) {
                // Do not try to deregister. The gateway would refuse that call too, or delay it beyond the timeout.
                loop.close();
            } else {
                // Deregister, because an unfinished attempt may have registered the node, and even obtained the
                // bootstrap grant.
                loop.closeAndLeave();
            }
            throw e;
        }
        S session = newSession.apply(client.calls(), loop);
        client.closeWithClient(session);
        return session;
    }

    @Override
    public int nodeId() {
        return registration().nodeId();
    }

    @Override
    public Registration registration() {
        return loop.current();
    }

    @Override
    public SessionState state() {
        return loop.state();
    }

    @Override
    public Optional<Instant> disconnectedSince() {
        return loop.disconnectedSince();
    }

    @Override
    public void update(NodeDescription description) {
        loop.update(description);
    }

    @Override
    public void close() {
        calls.removeObserver(observer);
        loop.closeAndLeave();
    }
}
