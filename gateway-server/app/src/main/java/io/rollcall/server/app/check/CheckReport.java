package io.rollcall.server.app.check;

import io.rollcall.server.base.identity.NamespaceName;
import java.util.List;
import java.util.SortedMap;

/**
 * The result of a {@link ConfigCheck}.
 *
 * @param errors the problems that prevent a start and belong to no namespace
 * @param namespaces the problems of each configured namespace. A start would serve only those that have none.
 * @param warnings the warnings that a start would log
 * @param hasXds whether the xDS server is installed
 * @param notChecked the subjects that only a start can check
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
