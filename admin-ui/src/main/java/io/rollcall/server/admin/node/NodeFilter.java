package io.rollcall.server.admin.node;

import io.rollcall.server.admin.view.IdentityRow;
import io.rollcall.server.admin.view.NodeRow;
import io.rollcall.server.admin.view.NodeView;
import io.rollcall.server.admin.web.Parameters;
import io.rollcall.server.registry.NodeDetails;
import io.rollcall.server.registry.health.NodeHealth;
import io.rollcall.server.tenant.identity.EnrolledIdentity;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * A filter for node lists. A criterion that is empty matches all nodes.
 *
 * @param capability a capability that must match exactly
 * @param text the search text. A node matches if its id starts with this text, or if the text occurs (ignoring case) in
 *     the node's name, its address, a capability, or a metadata entry such as {@code zone=north}. A node also matches
 *     if the text equals its identity, such as {@code node/3}, or the id of the join token with which it enrolled.
 */
public record NodeFilter(Optional<State> state, String capability, String text) {

    public static final NodeFilter ALL = new NodeFilter(Optional.empty(), "", "");

    /** A state of a node or of its credentials. URLs use the constant's name in lower case. */
    public enum State {
        READY,
        JOINING,
        UNREADY,
        SUSPECTED,
        FAILED,
        OFFLINE,
        EPHEMERAL,
        OUTDATED,
        EXPIRED,
        REVOKED;

        public String label() {
            return Parameters.enumValue(this);
        }

        public boolean needsEnrollment() {
            return compareTo(OFFLINE) > 0;
        }

        public boolean includes(NodeRow row) {
            return switch (this) {
                case READY, JOINING, UNREADY, SUSPECTED, FAILED, OFFLINE ->
                    row.state().equalsIgnoreCase(name());
                case EPHEMERAL -> row.hasEnrollment(it -> it.identity().ephemeral());
                case OUTDATED -> row.hasEnrollment(IdentityRow::isOutdated);
                case EXPIRED -> row.hasEnrollment(it -> it.state() == EnrolledIdentity.State.EXPIRED);
                case REVOKED -> row.isRevoked();
            };
        }
    }

    public NodeFilter {
        text = text.strip();
        capability = capability.strip();
    }

    public boolean isAll() {
        return equals(ALL);
    }

    boolean matches(NodeRow row) {
        Optional<NodeDetails> details = row.registration().map(NodeView::details);
        return (state.isEmpty() || state.get().includes(row))
                && (capability.isEmpty()
                        || details.filter(it -> it.capabilities().contains(capability))
                                .isPresent())
                && (text.isEmpty()
                        || hasText(row)
                        || details.filter(this::hasText).isPresent());
    }

    /** Returns whether the search text is the node's whole ID, name or host. */
    boolean matchesExactly(NodeRow row) {
        return row.identity().name().equals(text)
                || row.name().filter(text::equalsIgnoreCase).isPresent()
                || row.registration()
                        .filter(node -> text.equalsIgnoreCase(node.details().host()))
                        .isPresent();
    }

    private boolean hasText(NodeRow row) {
        return row.identity().name().startsWith(text)
                || row.identity().toString().equals(text)
                || row.name().filter(this::containsText).isPresent()
                || row.health()
                        .map(NodeHealth::address)
                        .filter(this::containsText)
                        .isPresent()
                || row.hasEnrollment(it -> text.equals(it.identity().joinToken()));
    }

    private boolean hasText(NodeDetails details) {
        return details.capabilities().stream().anyMatch(this::containsText)
                || details.metadata().entrySet().stream().anyMatch(this::containsText);
    }

    private boolean containsText(Map.Entry<String, String> entry) {
        return containsText(entry.getKey() + "=" + entry.getValue());
    }

    private boolean containsText(String value) {
        return value.toLowerCase(Locale.ROOT).contains(text.toLowerCase(Locale.ROOT));
    }
}
