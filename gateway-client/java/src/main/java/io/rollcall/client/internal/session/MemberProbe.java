package io.rollcall.client.internal.session;

import io.rollcall.client.NodeDescription;
import io.rollcall.client.internal.concurrent.SharedThreads;
import io.rollcall.net.HostPort;
import io.rollcall.v1.ProbeTarget;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.channels.SocketChannel;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/**
 * Checks whether members whose leases have expired are still running (B4). A member counts as running if its address
 * accepts a TCP connection, unless it leads to the probing node's own server. No data is sent.
 */
final class MemberProbe {

    /** Allows for one lost SYN, which is sent again after a second (RFC 6298 §2.1). */
    private static final int TIMEOUT_MILLIS = 2_000;

    private static final int MAX_CONCURRENT = 64;

    private MemberProbe() {}

    /** How a member's address has responded. If a host has several addresses, the earliest constant applies. */
    enum Result {
        ACCEPTED,
        /** The connection timed out, or the host is down. A paused process with a full listen queue looks the same. */
        SILENT,
        /** The probing node's own server has accepted the connection, so the member no longer listens there. */
        OWN,
        /** The host has answered that nothing listens on the port. */
        REFUSED,
        /** The host's name is unknown, as after its pod was deleted, or this machine has no route to it. */
        UNREACHABLE
    }

    /**
     * Probes the members in batches, and returns the results in the same order. Omits the remaining batches once a
     * member has accepted a connection.
     *
     * @param self the probing node
     * @throws ExecutionException if this process cannot create a socket, so that it is unknown whether the members are
     *     running
     */
    static Map<ProbeTarget, Result> probe(List<ProbeTarget> members, NodeDescription self)
            throws InterruptedException, ExecutionException {
        Map<ProbeTarget, Result> results = new LinkedHashMap<>();
        for (int first = 0;
                first < members.size() && !results.containsValue(Result.ACCEPTED);
                first += MAX_CONCURRENT) {
            List<ProbeTarget> batch = members.subList(first, Math.min(first + MAX_CONCURRENT, members.size()));
            List<FutureTask<Result>> probes = batch.stream()
                    .map(member -> new FutureTask<>(() -> probe(member, self)))
                    .toList();
            probes.forEach(SharedThreads.INSTANCE::execute);
            for (int i = 0; i < batch.size(); i++) {
                results.put(batch.get(i), probes.get(i).get());
            }
        }
        return results;
    }

    private static Result probe(ProbeTarget member, NodeDescription self) throws IOException {
        EnumSet<Result> results = EnumSet.of(Result.UNREACHABLE);
        try {
            for (InetAddress address : InetAddress.getAllByName(member.getHost())) {
                if (!results.contains(Result.ACCEPTED)) {
                    results.add(connect(new InetSocketAddress(address, member.getPort()), self));
                }
            }
        } catch (UnknownHostException _) {
            return Result.UNREACHABLE;
        }
        return Collections.min(results);
    }

    private static Result connect(InetSocketAddress address, NodeDescription self) throws IOException {
        SocketChannel channel = SocketChannel.open();
        try (channel) {
            channel.socket().connect(address, TIMEOUT_MILLIS);
            return leadsTo(self, channel.socket()) ? Result.OWN : Result.ACCEPTED;
        } catch (ConnectException _) { // The kernel's own timeout would have this type too, but takes minutes.
            return Result.REFUSED;
        } catch (SocketTimeoutException | NoRouteToHostException _) {
            return Result.SILENT;
        } catch (IOException _) {
            return Result.UNREACHABLE;
        }
    }

    /** On any other port than the node's own, this process may host the member itself, which still serves. */
    private static boolean leadsTo(NodeDescription self, Socket connection) {
        int ownPort = HostPort.parsePort(self.metadata().getOrDefault("port.probe", ""))
                .orElse(self.port());
        return connection.getPort() == ownPort
                && connection.getLocalSocketAddress() instanceof InetSocketAddress client
                && connection.getRemoteSocketAddress() instanceof InetSocketAddress server
                && LocalSockets.isAcceptedByThisProcess(client, server, resolvesTo(self.host(), server.getAddress()));
    }

    private static boolean resolvesTo(String host, InetAddress address) {
        try {
            return List.of(InetAddress.getAllByName(host)).contains(address);
        } catch (UnknownHostException _) {
            return false;
        }
    }
}
