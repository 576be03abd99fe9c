package io.rollcall.server.admin.namespace;

import io.rollcall.server.tenant.deletion.NamespaceDeleter;
import io.rollcall.server.tenant.deletion.NamespaceDeleter.Cause;
import java.util.List;

/**
 * The model of the list of namespaces whose data is in the store, but which the gateway does not serve, for example
 * because they are damaged or no longer configured.
 */
public record UnservedModel(List<NamespaceDeleter.Unserved> rows, boolean canDelete) {

    public boolean hasDamage() {
        return rows.stream().anyMatch(row -> row.cause() == Cause.DAMAGED);
    }

    public static String label(Cause cause) {
        return switch (cause) {
            case UNCONFIGURED -> "No longer configured";
            case DAMAGED -> "Data damaged, health unknown";
            case DELETING -> "Being deleted";
        };
    }
}
