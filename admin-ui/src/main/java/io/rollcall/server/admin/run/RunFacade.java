package io.rollcall.server.admin.run;

import io.rollcall.server.admin.backend.Backend;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.tenant.run.Run;
import java.util.List;

/** The part of {@link AdminFacade} for the recorded runs. Never blocks. */
public final class RunFacade {
    private final Backend backend;
    private final RoleBindings access;

    public RunFacade(AdminFacade viewer) {
        this.backend = viewer.backend();
        this.access = viewer.access();
    }

    /** Returns a namespace's latest runs, newest first. The list is empty if the namespace does not exist. */
    public List<Run> of(String namespace) {
        return access.visible(namespace)
                .map(backend.runs()::of)
                .orElse(List.of())
                .reversed();
    }
}
