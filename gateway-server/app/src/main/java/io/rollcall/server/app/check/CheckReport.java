package io.rollcall.server.app.check;

import io.rollcall.server.base.identity.NamespaceName;
import java.util.List;
import java.util.SortedMap;

/**
 * The result of a {@link ConfigCheck}.
 *
 * @param errors the problems that prevent a start and belong to no namespace
 * @param namespaces the problems of each configured namespace. The gateway would serve only the namespaces without any.
 * @param warnings the warnings that a start would log
 * @param hasXds whether the xDS server is installed
 * @param notChecked what this check cannot verify without starting the gateway, such as its ports
 */
public record CheckReport(
        List<String> errors,
        SortedMap<NamespaceName, List<String>> namespaces,
        List<String> warnings,
        boolean hasXds,
        List<String> notChecked) {

    /** Returns the number of errors, including those of the namespaces. */
    public int errorCount() {
        return errors.size() + namespaces.values().stream().mapToInt(List::size).sum();
    }
}
