package io.rollcall.server.admin.namespace;

import io.rollcall.server.admin.view.IdentityRow;
import io.rollcall.server.admin.view.NodeRow;
import io.rollcall.server.admin.viewer.Role;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.tenant.namespace.record.Authority;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * The model of the additional cards that the Settings tab shows for a managed namespace.
 *
 * @param nodes the namespace's node list
 * @param access the signed-in user's roles
 * @param now the time of rendering
 */
public record AuthoritiesModel(ManagedNamespace namespace, List<NodeRow> nodes, RoleBindings access, Instant now) {
    private static final int MAX_NAMED_HOLDERS = 5;

    public String name() {
        return namespace.name();
    }

    public boolean mayAdminister() {
        return access.allows(Role.ADMINISTRATOR, name());
    }

    public boolean isRotating() {
        return namespace.isRotating(now);
    }

    /** Names the first few identities that hold up a rotation, or returns an empty string if there are none. */
    public String rotationHolders() {
        List<String> labels = nodes.stream()
                .filter(row -> row.hasEnrollment(IdentityRow::isOutdated))
                .map(NodeRow::label)
                .toList();
        String named = String.join(", ", labels.subList(0, Math.min(labels.size(), MAX_NAMED_HOLDERS)));
        return labels.size() > MAX_NAMED_HOLDERS
                ? named + " and " + (labels.size() - MAX_NAMED_HOLDERS) + " more"
                : named;
    }

    /** Returns the scheduled changes for one of the CAs that the namespace trusts, in chronological order. */
    public List<ScheduledStep> schedule(Authority ca) {
        List<ScheduledStep> steps = new ArrayList<>();
        Authority signing = namespace.signing(now);
        if (ca.generation() > signing.generation()) {
            steps.add(new ScheduledStep("Starts to issue credentials at the latest", ca.signsFrom()));
        } else if (ca.equals(signing)) {
            steps.add(new ScheduledStep("Started to issue credentials", ca.signsFrom()));
        }
        if (ca.retiresAt() != null) {
            steps.add(new ScheduledStep("Retires at the latest", ca.retiresAt()));
        }
        return steps;
    }

    public record ScheduledStep(String label, Instant time) {}
}
