package io.rollcall.server.audit;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The result of checking several audit logs against each other, as printed by {@code rollcall-gateway audit verify}.
 *
 * @param isOk whether the logs are complete and consistent
 */
record ClusterVerification(boolean isOk, String message) {

    /** Passes every record of every log to a verifier. */
    interface Logs {
        void readInto(CrossLogVerifier verifier) throws IOException, InterruptedException;
    }

    /**
     * @param verifier a verifier that has read the logs
     * @param logs reads the logs again, to rule out faults that appear only because the gateways are running
     * @param excluded the ids of the gateways whose logs are known to be lost
     */
    static ClusterVerification of(CrossLogVerifier verifier, Logs logs, Set<String> excluded)
            throws IOException, InterruptedException {
        List<String> faults = new ArrayList<>(verifier.faults());
        if (!faults.isEmpty()) {
            CrossLogVerifier again = new CrossLogVerifier();
            logs.readInto(again);
            faults.retainAll(again.faults());
        }
        List<String> problems = new ArrayList<>();
        List<String> notes = new ArrayList<>();
        for (Map.Entry<String, String> missing : verifier.missingLogs().entrySet()) {
            if (excluded.contains(missing.getKey())) {
                notes.add("Not checked: " + missing.getValue() + ".");
            } else {
                problems.add(missing.getValue() + ". Add its directory, or pass --without " + missing.getKey()
                        + " if the log is lost");
            }
        }
        problems.addAll(faults);
        if (!problems.isEmpty()) {
            return new ClusterVerification(
                    false, "The audit logs are incomplete or inconsistent:\n  " + String.join("\n  ", problems));
        }
        notes.add(
                verifier.gateways().isEmpty()
                        ? "None of these audit logs belongs to a gateway cluster, so they were not compared."
                        : "The audit logs are consistent with each other. Gateways: "
                                + String.join(", ", verifier.gateways()));
        return new ClusterVerification(true, String.join("\n", notes));
    }

    /** Returns a note for each other gateway that a single log mentions. One log may be verified on purpose. */
    static List<String> notesOnSingleLog(CrossLogVerifier verifier) {
        return verifier.missingLogs().values().stream()
                .map(missing -> "Not checked: " + missing + ".")
                .toList();
    }
}
