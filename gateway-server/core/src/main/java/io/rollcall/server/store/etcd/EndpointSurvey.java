package io.rollcall.server.store.etcd;

import io.rollcall.etcd.MemberListResponse;
import java.io.IOException;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;

/**
 * The result of requesting the member list from every etcd address. It shows whether the configured endpoints belong
 * to one etcd cluster.
 */
record EndpointSurvey(Map<MemberAddress, MemberListResponse> responses, Map<MemberAddress, EtcdException> failures) {
    interface Request {
        MemberListResponse send(MemberAddress address) throws EtcdException;
    }

    /**
     * The share of the configured addresses that are known to belong to the same etcd cluster as the addresses that
     * have responded.
     */
    enum Support {
        MINORITY,
        HALF,
        MAJORITY
    }

    /** Sends the requests concurrently, and waits for all of them. */
    static EndpointSurvey of(List<MemberAddress> addresses, Request request, Executor threads) {
        EndpointSurvey survey = new EndpointSurvey(new ConcurrentHashMap<>(), new ConcurrentHashMap<>());
        CompletableFuture.allOf(addresses.stream()
                        .map(address -> CompletableFuture.runAsync(() -> survey.add(address, request), threads))
                        .toArray(CompletableFuture[]::new))
                .join();
        return survey;
    }

    private void add(MemberAddress address, Request request) {
        try {
            responses.put(address, request.send(address));
        } catch (EtcdException e) {
            failures.put(address, e);
        }
    }

    /**
     * Checks that the addresses that have responded all belong to one etcd cluster.
     *
     * @throws EtcdException if no address has responded
     * @throws IOException if the addresses belong to different clusters
     */
    void requireOneCluster() throws IOException {
        if (responses.isEmpty()) {
            // All addresses have failed, and only one error can be thrown. Prefer a permanent error, such as an
            // untrusted certificate, to a temporary one.
            throw failures.values().stream()
                    .min(Comparator.comparing(EtcdException::isTemporary))
                    .orElseThrow()
                    .withMessage("no etcd endpoint can be used: " + describeFailures());
        }
        Map<MemberAddress, Long> ids = new LinkedHashMap<>();
        responses.forEach(
                (address, response) -> ids.put(address, response.getHeader().getClusterId()));
        ids.values().removeIf(id -> id == 0);
        if (Set.copyOf(ids.values()).size() > 1) {
            throw new IOException("etcd-endpoints lists members of different etcd clusters: " + describe(ids)
                    + "; remove the endpoints that do not belong to this gateway cluster's etcd");
        }
    }

    /**
     * Returns whether a majority, half or a minority of the configured addresses are known to belong to the etcd
     * cluster that has responded. An address belongs to that cluster if the address itself has responded, or if it
     * appears in the cluster's member list.
     */
    Support support() {
        Set<String> listed = responses.values().stream()
                .flatMap(response -> response.getMembersList().stream())
                .flatMap(member -> member.getClientURLsList().stream())
                .map(url -> url.replaceFirst("^https?://", ""))
                .collect(Collectors.toSet());
        int margin = responses.size();
        for (MemberAddress silent : failures.keySet()) {
            List<MemberAddress> siblings = responses.keySet().stream()
                    .filter(address -> address.endpoint().equals(silent.endpoint()))
                    .toList();
            if (listed.contains(silent.numeric())
                    || (siblings.isEmpty() && listed.contains(silent.endpoint().toString()))) {
                margin++;
            } else if (siblings.isEmpty() || siblings.stream().anyMatch(other -> hasSameIpVersion(other, silent))) {
                // This address has not responded and is not in the member list, so count it against the majority. The
                // condition above leaves an address uncounted if its host name has responded only under the other IP
                // version. That is common for "localhost", which has an IPv4 and an IPv6 address, when etcd listens on
                // only one of them.
                margin--;
            }
        }
        return margin > 0 ? Support.MAJORITY : margin == 0 ? Support.HALF : Support.MINORITY;
    }

    private static boolean hasSameIpVersion(MemberAddress first, MemberAddress second) {
        return first.socket().getAddress().getAddress().length
                == second.socket().getAddress().getAddress().length;
    }

    /**
     * Returns the error to report when too few addresses have responded to confirm that the gateway has reached the
     * intended etcd cluster.
     */
    EtcdException unconfirmed() {
        return failures.values().stream()
                .max(Comparator.comparing(EtcdException::isTemporary))
                .orElseThrow()
                .withMessage("too few etcd endpoints respond to confirm that " + responses.keySet()
                        + " belongs to the intended etcd cluster: " + describeFailures()
                        + "; start the other members, or remove them from etcd-endpoints");
    }

    private String describeFailures() {
        return failures.entrySet().stream()
                .map(failure -> failure.getKey() + ": " + failure.getValue().getMessage())
                .sorted()
                .collect(Collectors.joining("; "));
    }

    /** Describes which cluster each address belongs to. The IDs are in hexadecimal, as in etcd's log. */
    static String describe(Map<MemberAddress, Long> clusterIds) {
        return clusterIds.entrySet().stream()
                .map(entry -> entry.getKey() + " is in cluster " + Long.toHexString(entry.getValue()))
                .sorted()
                .collect(Collectors.joining(", "));
    }
}
