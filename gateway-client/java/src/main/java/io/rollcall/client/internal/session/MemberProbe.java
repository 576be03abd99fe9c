package io.rollcall.client.internal.session;

import io.rollcall.client.internal.concurrent.SharedThreads;
import io.rollcall.v1.ProbeTarget;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/**
 * Checks whether members whose leases have expired are still running (B4). A member counts as running if its address
 * accepts a TCP connection. No data is sent.
 */
final class MemberProbe {

    /** Allows for one lost SYN, which is sent again after a second (RFC 6298 §2.1). */
    private static final int TIMEOUT_MILLIS = 2_000;

    private static final int MAX_CONCURRENT = 64;

    private MemberProbe() {}

    /**
     * Returns the first member that accepts a connection.
     *
     * @throws ExecutionException if this process cannot create a socket, so that it is unknown whether the members are
     *     running
     */
    static Optional<ProbeTarget> findRunning(List<ProbeTarget> members)
            throws InterruptedException, ExecutionException {
        for (int first = 0; first < members.size(); first += MAX_CONCURRENT) {
            List<ProbeTarget> batch = members.subList(first, Math.min(first + MAX_CONCURRENT, members.size()));
            List<FutureTask<Boolean>> probes = batch.stream()
                    .map(member -> new FutureTask<>(() -> isRunning(member)))
                    .toList();
            probes.forEach(SharedThreads.INSTANCE::execute);
            for (int i = 0; i < batch.size(); i++) {
                if (probes.get(i).get()) {
                    return Optional.of(batch.get(i));
                }
            }
        }
        return Optional.empty();
    }

    private static boolean isRunning(ProbeTarget member) throws IOException {
        try {
            for (InetAddress address : InetAddress.getAllByName(member.getHost())) {
                if (accepts(new InetSocketAddress(address, member.getPort()))) {
                    return true;
                }
            }
            return false;
        } catch (UnknownHostException e) {
            // Count a member with an unknown host name as gone, because a pod's DNS name is deleted with the pod.
            return false;
        }
    }

    private static boolean accepts(InetSocketAddress address) throws IOException {
        SocketChannel channel = SocketChannel.open();
        try (channel) {
            channel.socket().connect(address, TIMEOUT_MILLIS);
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
