package io.rollcall.adminui.connect;

import io.rollcall.adminui.ConsoleBackend;
import io.rollcall.adminui.ConsoleBackend.NamespaceSummary;
import io.rollcall.adminui.ConsoleReports.EventKind;
import io.rollcall.adminui.ConsoleReports.GatewayEvent;
import io.rollcall.adminui.EventQuery;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The progress of a new node through the steps from connecting to sending its first heartbeat. */
public record JoinProgress(String namespace, int node, List<JoinStep> steps) {
    private static final int MAX_REFUSALS = 50;
    /** Refusals older than this are ignored, because they probably belong to an earlier connection attempt. */
    private static final Duration MAX_REFUSAL_AGE = Duration.ofMinutes(10);

    /** Returns a node's progress, or empty if the namespace does not exist. */
    public static Optional<JoinProgress> of(ConsoleBackend backend, String namespace, int node, Instant now) {
        return backend.namespaces().stream()
                .map(NamespaceSummary::name)
                .filter(namespace::equals)
                .findFirst()
                .map(name -> new JoinProgress(
                        name,
                        node,
                        JoinStep.of(backend.reports().joinReport(name, node), lastRefusal(backend, name, node, now))));
    }

    /**
     * Returns the latest event in which the gateway refused this node, ignoring events older than
     * {@link #MAX_REFUSAL_AGE}. The search includes events without a namespace, because a rejected certificate is
     * logged without a namespace even if the certificate names this node.
     */
    private static Optional<GatewayEvent> lastRefusal(ConsoleBackend backend, String namespace, int node, Instant now) {
        EventQuery query = EventQuery.newest(MAX_REFUSALS).ofKind(EventKind.REFUSAL);
        Instant cutoff = now.minus(MAX_REFUSAL_AGE);
        String spiffePath = "/ns/" + namespace + "/node/" + node;
        return Stream.concat(
                        backend.reports().events(query.inNamespace(namespace).aboutNode(node)).events().stream(),
                        backend.reports().events(query.inNamespace(ConsoleBackend.GATEWAY)).events().stream()
                                .filter(event -> event.caller().endsWith(spiffePath)))
                .filter(event -> event.time().isAfter(cutoff))
                .max(Comparator.comparing(GatewayEvent::id));
    }

    public boolean isConnected() {
        return steps.stream().allMatch(step -> step.state() == JoinStep.State.DONE);
    }
}
