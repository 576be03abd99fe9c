package io.rollcall.cli.namespace;

import io.rollcall.admin.NamespaceTypes.ComparisonResult;
import io.rollcall.admin.NamespaceTypes.DeclaredNamespace;
import io.rollcall.admin.NamespaceTypes.NamespaceComparison;
import io.rollcall.cli.connection.AdminClient;
import io.rollcall.cli.output.AdminException;
import io.rollcall.cli.output.ExitCode;
import io.rollcall.cli.output.Json;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Finds the namespaces that need no request of their own, with one request for a few hundred of them. */
final class UnchangedNamespaces {
    /** The API accepts bodies of 16 KiB. */
    private static final int MAX_BATCH_BYTES = 15 << 10;

    private UnchangedNamespaces() {}

    /** Returns the names of namespaces that match their documents. Others may match too. */
    static Set<String> among(List<DeclaredNamespace> namespaces, AdminClient api) {
        Set<String> unchanged = new HashSet<>();
        for (List<DeclaredNamespace> batch : batches(namespaces)) {
            if (batch.size() > 1) {
                unchanged.addAll(compare(batch, api));
            }
        }
        return unchanged;
    }

    private static List<List<DeclaredNamespace>> batches(List<DeclaredNamespace> namespaces) {
        List<List<DeclaredNamespace>> batches = new ArrayList<>();
        int room = 0;
        for (DeclaredNamespace namespace : namespaces) {
            int bytes = Json.line(namespace).getBytes(StandardCharsets.UTF_8).length + ",".length();
            if (bytes > room) {
                batches.add(new ArrayList<>());
                room = MAX_BATCH_BYTES;
            }
            batches.getLast().add(namespace);
            room -= bytes;
        }
        return batches;
    }

    private static List<String> compare(List<DeclaredNamespace> batch, AdminClient api) {
        try {
            return api.preview("/compare-namespaces", new NamespaceComparison(batch, true), ComparisonResult.class)
                    .unchanged();
        } catch (AdminException e) {
            if (e.isOutage() || e.exitCode() == ExitCode.CREDENTIALS) {
                throw e;
            }
            // A document is invalid or forbidden, which its own request will report, or the gateway is too old.
            return List.of();
        }
    }
}
