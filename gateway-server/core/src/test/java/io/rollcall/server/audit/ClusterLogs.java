package io.rollcall.server.audit;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The audit logs of simulated gateways that share the namespace alpha. Each log is named after its gateway. */
final class ClusterLogs {
    static final Duration RETENTION = Duration.ofDays(30);

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String GATEWAY_CHAIN = "gateway";
    private static final String ALPHA = "alpha";

    private final Map<String, List<Entry>> logs = new TreeMap<>();
    private final Map<List<String>, Long> heads = new HashMap<>();
    private final Map<String, Instant> since = new TreeMap<>();
    private final Map<String, Instant> seen = new TreeMap<>();
    private Instant now = Instant.parse("2026-01-01T00:00:00Z");
    private String registry = "first";

    private record Entry(String chain, long seq, Instant time, JsonNode record) {}

    private long write(String gateway, String chain, String event, Map<String, ?> details) {
        now = now.plusMillis(1);
        Map<String, Object> fields = new HashMap<>(details);
        fields.putAll(Map.of("event", event, "time", now.toString()));
        if (chain.equals(ALPHA)) {
            fields.put("namespace", ALPHA);
        }
        long seq = heads.merge(List.of(gateway, chain), 1L, Long::sum);
        logs.computeIfAbsent(gateway, absent -> new ArrayList<>())
                .add(new Entry(chain, seq, now, JSON.valueToTree(fields)));
        return seq;
    }

    void start(String gateway) {
        write(gateway, GATEWAY_CHAIN, "gateway-started", Map.of());
        write(gateway, GATEWAY_CHAIN, "cluster-joined", Map.of("gateway", gateway, "registry", registry));
        updateRoster(gateway);
    }

    void updateRoster(String gateway) {
        seen.values().removeIf(time -> time.isBefore(now.minus(RETENTION)));
        since.keySet().retainAll(seen.keySet());
        since.putIfAbsent(gateway, now);
        seen.put(gateway, now);
        seen.forEach((member, time) -> write(
                gateway,
                GATEWAY_CHAIN,
                "cluster-member",
                Map.of(
                        "gateway",
                        gateway,
                        "member",
                        member,
                        "address",
                        member + ".example.org:8090",
                        "since",
                        String.valueOf(since.get(member)),
                        "seen",
                        time.toString(),
                        "retained_from",
                        now.minus(RETENTION).toString())));
    }

    void stop(String gateway) {
        write(gateway, GATEWAY_CHAIN, "gateway-stopped", Map.of());
    }

    void opened(String gateway, long claim, long revision) {
        write(gateway, ALPHA, "namespace-opened", Map.of("revision", revision, "claim", claim, "registry", registry));
    }

    void closed(String gateway) {
        write(gateway, ALPHA, "namespace-closed", Map.of());
    }

    /** Returns the sequence number of the record. */
    long changed(String gateway, long revision) {
        return write(gateway, ALPHA, "change", Map.of("changes", List.of(Map.of("revision", revision))));
    }

    void notCommitted(String gateway, long seq) {
        write(gateway, ALPHA, "not-committed", Map.of("first_seq", seq, "last_seq", seq));
    }

    void erased(String gateway, long first, long last) {
        write(
                gateway,
                ALPHA,
                "namespace-erased",
                Map.of("registry", registry, "request", Map.of("first_revision", first, "last_revision", last)));
    }

    void summarizing(String gateway) {
        write(gateway, ALPHA, "summarizing", Map.of());
    }

    void summary(String gateway, long first, long last) {
        write(gateway, ALPHA, "summary", Map.of("first_revision", first, "last_revision", last));
    }

    void elapse(Duration time) {
        now = now.plus(time);
    }

    /** Gives the registry a new id, as a restore does. */
    void restore() {
        registry = registry + "-restored";
    }

    /** Deletes the gateway's records that are older than the retention period. */
    void expire(String gateway) {
        entries(gateway).removeIf(entry -> entry.time.isBefore(now.minus(RETENTION)));
    }

    /** Deletes the namespace's records up to a sequence number, as the size limit does. */
    void deleteUpTo(String gateway, long seq) {
        entries(gateway).removeIf(entry -> entry.chain.equals(ALPHA) && entry.seq <= seq);
    }

    /** Removes the namespace's records from a sequence number onward, as an attacker or an outdated copy would. */
    void truncateFrom(String gateway, long seq) {
        entries(gateway).removeIf(entry -> entry.chain.equals(ALPHA) && entry.seq >= seq);
    }

    /** Deletes a whole log, so that the gateway starts a new one. */
    void delete(String gateway) {
        logs.remove(gateway);
        heads.keySet().removeIf(key -> key.get(0).equals(gateway));
    }

    /** Returns the sequence number of the namespace's last record. */
    long head(String gateway) {
        return heads.getOrDefault(List.of(gateway, ALPHA), 0L);
    }

    private List<Entry> entries(String gateway) {
        return logs.computeIfAbsent(gateway, absent -> new ArrayList<>());
    }

    void readInto(CrossLogVerifier verifier, String gateway, String logName) {
        entries(gateway).forEach(entry -> verifier.read(logName, entry.chain, entry.seq, entry.record));
    }

    CrossLogVerifier read(Collection<String> gateways) {
        CrossLogVerifier verifier = new CrossLogVerifier();
        gateways.forEach(gateway -> readInto(verifier, gateway, gateway));
        return verifier;
    }
}
