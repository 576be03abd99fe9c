package io.rollcall.server.admin.namespace;

import static java.util.Comparator.naturalOrder;
import static java.util.Comparator.nullsLast;

import io.rollcall.server.admin.view.NamespaceSummary;
import io.rollcall.text.NaturalOrder;
import java.util.Comparator;

/** The sort orders of the namespace list. Ties are broken by name. */
@SuppressWarnings("ImmutableEnumChecker") // The comparators are stateless.
public enum NamespaceOrder {
    /**
     * By the severity of each namespace's worst issue, and then by the cluster's health, both worst first. Namespaces
     * without issues come last.
     */
    SEVERITY(Comparator.comparing(
                    (NamespaceSummary namespace) -> namespace.worstSeverity().orElse(null), nullsLast(naturalOrder()))
            .thenComparing(NamespaceSummary::health)),
    NAME(Comparator.comparing(NamespaceSummary::name, NaturalOrder::compare)),
    /** By node count, descending. */
    NODES(Comparator.comparingInt(NamespaceSummary::nodes).reversed());

    private final Comparator<NamespaceSummary> comparator;

    NamespaceOrder(Comparator<NamespaceSummary> comparator) {
        this.comparator = comparator.thenComparing(NamespaceSummary::name);
    }

    public Comparator<NamespaceSummary> comparator() {
        return comparator;
    }
}
