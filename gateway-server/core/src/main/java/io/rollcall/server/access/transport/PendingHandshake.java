package io.rollcall.server.access.transport;

import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelPromise;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import io.rollcall.net.Network;
import io.rollcall.server.base.identity.CallIdentity;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An accepted socket whose TLS handshake is not complete. This handler holds back the socket's setup, and then each
 * piece of its input, until the {@link HandshakeQueue} schedules that work. The handler removes itself from the
 * pipeline when the handshake succeeds.
 *
 * <p>Incoming data passes through the {@link ProxyHeaderHandler}, if there is one, the {@link HandshakeObserver}, this
 * handler and the TLS handler, in that order.
 */
final class PendingHandshake extends ChannelDuplexHandler implements HandshakeQueue.NewSocket {
    /**
     * Each network may have only a limited number of handshakes in progress. A handshake stops counting against that
     * limit after this time, even if it has not finished. Without this bound, stalled clients could block the other
     * clients behind the same NAT for a whole handshake timeout.
     */
    private static final Duration MAX_COUNTED_TIME = Duration.ofSeconds(1);

    /** TCP_CLOSE and TCP_CLOSE_WAIT in Linux's {@code tcp_info}: the client has reset or closed the connection. */
    private static final Set<Integer> CLOSED_STATES = Set.of(7, 8);

    private final Channel socket;
    private final InetSocketAddress peer;
    private final EventLoops.Worker worker;
    private final PendingHandshakes pending;
    private final Consumer<PendingHandshake> refusal;
    private final ChannelPromise registered;
    private final Queue<Object> input = new ArrayDeque<>(2);

    /**
     * The timer that stops counting this handshake against its network's limit on handshakes in progress. Null while
     * the handshake does not count against that limit.
     */
    private @Nullable Future<?> countedUntil;

    /**
     * @param pending the set in which this handshake is listed until it succeeds or its socket closes
     * @param refusal closes the socket if the gateway is too busy to begin the handshake
     */
    PendingHandshake(
            Channel socket, EventLoops.Worker worker, PendingHandshakes pending, Consumer<PendingHandshake> refusal) {
        this.socket = socket;
        this.peer = (InetSocketAddress) socket.remoteAddress();
        this.worker = worker;
        this.pending = pending;
        this.refusal = refusal;
        this.registered = new DefaultChannelPromise(socket, worker.loop());
    }

    /** Returns the {@code PendingHandshake} in the pipeline of a socket that has just been accepted. */
    static PendingHandshake of(Channel socket) {
        return Objects.requireNonNull(socket.pipeline().get(PendingHandshake.class));
    }

    Channel socket() {
        return socket;
    }

    /**
     * Returns the client's network. For a connection through a load balancer, this is the load balancer's network until
     * the PROXY header has been read.
     */
    @Override
    public Network client() {
        return Network.ofClient(clientAddress().getAddress());
    }

    /** Returns the client's address for the audit log. */
    String address() {
        return CallIdentity.address(clientAddress());
    }

    private InetSocketAddress clientAddress() {
        return (InetSocketAddress) ProxyHeaderHandler.clientAddress(socket, peer);
    }

    /**
     * Adds the socket to the {@link HandshakeQueue}, which later registers it with its event loop and so begins the
     * handshake. May be called from any thread.
     */
    ChannelFuture registerInTurn() {
        worker.loop().execute(() -> worker.handshakes().start(this));
        return registered;
    }

    /**
     * Returns whether the client has closed the connection. Only Linux can report this before the socket is read. On
     * other systems, the handshake of a disconnected client begins and then fails.
     */
    @Override
    public boolean isDisconnected() {
        return !socket.isOpen()
                || (socket instanceof EpollSocketChannel epoll
                        && CLOSED_STATES.contains(epoll.tcpInfo().state()));
    }

    @Override
    public void refuse() {
        refusal.accept(this);
    }

    @Override
    public void begin() {
        countedUntil = worker.loop().schedule(this::stopCounting, MAX_COUNTED_TIME.toNanos(), TimeUnit.NANOSECONDS);
        if (socket.isOpen()) {
            // Keep the socket open when the client closes its side, so that userEventTriggered() can still process the
            // client's last input.
            socket.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
            worker.loop().register(registered);
        } else {
            stopCounting();
        }
    }

    private void stopCounting() {
        if (countedUntil != null) {
            countedUntil.cancel(false);
            countedUntil = null;
            worker.handshakes().release(Network.ofClient(peer.getAddress()));
        }
    }

    /** Netty calls this method when the handshake has succeeded or the socket has closed. */
    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        stopCounting();
    }

    /** Closes the socket without notifying the client. May be called from any thread. */
    void abort() {
        worker.loop().execute(() -> {
            if (socket.isRegistered()) {
                SocketTracker.closeForcibly(socket);
            } else {
                socket.unsafe().closeForcibly(); // close() would fail, because the socket has no event loop yet.
            }
        });
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        context.fireChannelActive(); // gRPC adds the TLS handler during this call.
        SslHandler tls = context.pipeline().get(SslHandler.class);
        if (tls != null) {
            tls.handshakeFuture().addListener(handshake -> {
                if (handshake.isSuccess() && !context.isRemoved()) {
                    pending.remove(this);
                    socket.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, false);
                    context.pipeline().remove(this);
                }
            });
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object data) {
        if (input.isEmpty()) {
            socket.config().setAutoRead(false); // Further input waits in the kernel.
            worker.handshakes().resume(client(), () -> forwardInput(context));
        }
        input.add(data);
    }

    /**
     * Passes the read-complete event on to the TLS handler, unless this handler is still holding back input from the
     * client. The TLS handler would react to the event by reading more from the socket, before that input has been
     * processed.
     */
    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        if (!clientAddress().equals(peer)) {
            pending.update(this);
            // The PROXY header has revealed the real client. Stop counting the handshake against the load balancer's
            // network, so that one client cannot use up the limit that all clients behind the load balancer share.
            stopCounting();
        }
        if (input.isEmpty()) {
            context.fireChannelReadComplete();
        }
    }

    private void forwardInput(ChannelHandlerContext context) {
        if (input.isEmpty()) {
            return;
        }
        socket.config().setAutoRead(true);
        for (Object data = input.poll(); data != null; data = input.poll()) {
            context.fireChannelRead(data);
        }
        context.fireChannelReadComplete();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        handleLastInput(context);
        context.fireExceptionCaught(cause);
    }

    /**
     * Handles the end of the client's input: first processes the input that this handler has held back, and then closes
     * the socket. By default, Netty would close the socket first. The TLS handler would then report only that it cannot
     * write its alert, instead of the real cause of the failure.
     */
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            handleLastInput(context);
            socket.unsafe().close(socket.voidPromise()); // Bypasses the handlers, as Netty's own close would.
        } else {
            context.fireUserEventTriggered(event);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        discardInput();
        context.fireChannelInactive();
    }

    /**
     * Passes the input that was held back to the TLS handler, after the client has disconnected. That input usually
     * shows why the handshake failed, for example because it contains a TLS alert. If many handshakes are waiting, the
     * input is discarded instead. A client could otherwise skip the queue by disconnecting, because its input would be
     * processed at once.
     */
    private void handleLastInput(ChannelHandlerContext context) {
        if (worker.handshakes().isCongested()) {
            discardInput();
        } else {
            forwardInput(context);
        }
    }

    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) {
        discardInput();
        context.close(promise);
    }

    private void discardInput() {
        input.forEach(ReferenceCountUtil::release);
        input.clear();
    }
}
