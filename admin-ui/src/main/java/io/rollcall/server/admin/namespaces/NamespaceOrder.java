package io.rollcall.server.admin.namespaces;

import static java.util.Comparator.naturalOrder;
import static java.util.Comparator.nullsLast;

import io.rollcall.server.admin.view.NamespaceSummary;
import java.util.Comparator;

/** The sort orders of the namespace list. Ties are broken by name. */
@SuppressWarnings("ImmutableEnumChecker") // The comparators are stateless.
public enum NamespaceOrder {
    /**
     * Sorts namespaces by their worst issue: those with a "problem" first, then those with a "warning", then those
     * without issues. Namespaces whose worst issue has the same severity are sorted by node count, descending.
     */
    SEVERITY(Comparator.comparing(
                    (NamespaceSummary namespace) -> namespace.worstSeverity().orElse(null), nullsLast(naturalOrder()))
            .thenComparing(namespace -> namespace.worstSeverity().isPresent() ? -namespace.nodes() : 0)),
    NAME(Comparator.comparing(NamespaceSummary::name)),
    /** By node count, descending. */
    NODES(Comparator.comparing(NamespaceSummary::nodes).reversed());

    private final Comparator<NamespaceSummary> comparator;

    NamespaceOrder(Comparator<NamespaceSummary> comparator) {
        this.comparator = comparator.thenComparing(NamespaceSummary::name);
    }

    public Comparator<NamespaceSummary> comparator() {
        return comparator;
    }
}
