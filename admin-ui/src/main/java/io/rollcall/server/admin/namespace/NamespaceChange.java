package io.rollcall.server.admin.namespace;

import io.rollcall.server.admin.backend.Backend;
import io.rollcall.server.admin.viewer.Actor;
import io.rollcall.server.base.config.NamespaceDocument;
import io.rollcall.server.tenant.change.ChangeRefusedException;
import io.rollcall.server.tenant.namespace.NamespaceEditor;
import io.rollcall.server.tenant.namespace.NamespaceEditor.Mode;
import io.rollcall.server.tenant.namespace.NamespaceEditor.Request;
import io.rollcall.server.tenant.namespace.NamespaceEditor.Result;
import io.rollcall.server.tenant.namespace.NamespaceEditor.Step;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace;
import io.rollcall.server.tenant.namespace.record.NamespaceRecord;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One user's request to create or update a namespace, together with the permission that was decided for it.
 */
public final class NamespaceChange {
    private final Backend backend;
    private final NamespaceDocument document;
    private final Mode mode;
    private final @Nullable NamespaceRecord seen;
    private final NamespacePermission permission;

    /** @param seen the record from which the permission was decided, or null if the namespace had none */
    NamespaceChange(
            Backend backend,
            NamespaceDocument document,
            Mode mode,
            @Nullable NamespaceRecord seen,
            NamespacePermission permission) {
        this.backend = backend;
        this.document = document;
        this.mode = mode;
        this.seen = seen;
        this.permission = permission;
    }

    NamespaceDocument document() {
        return document;
    }

    NamespacePermission permission() {
        return permission;
    }

    /** Returns whether the request is expected to create the namespace, judging only from the cache. */
    boolean isCreation() {
        return mode == Mode.CREATE || seen == null;
    }

    /** See {@link NamespaceEditor#apply}. */
    public Result apply(Actor actor, Step last) throws IOException, ChangeRefusedException {
        return apply(actor, last, null);
    }

    /**
     * Returns whether the request would certainly succeed without any effect. A request that would fail does not count,
     * so the caller learns the reason when it makes that request. Nor does one that would restart an idle time.
     */
    boolean hasNoEffect(Actor actor) {
        try {
            return seen != null
                    && !seen.isThrowaway()
                    && !apply(actor, Step.COMPARE).needsWrite();
        } catch (ChangeRefusedException | IOException _) {
            return false;
        }
    }

    /**
     * Restarts the idle time if the request would create a throwaway namespace that already exists (E7). Call this
     * before {@link #apply}, so that a namespace that is reported to exist is not deleted a moment later.
     */
    void restartIdleTime(Actor actor) throws IOException, ChangeRefusedException {
        if (mode == Mode.UPDATE || mode == Mode.WATCH) {
            return;
        }
        Optional<ManagedNamespace> existing = backend.tenants()
                .namespaces()
                .findLatest(document.name().value())
                .filter(this::covers)
                .map(NamespaceRecord::managed);
        if (existing.isPresent()) {
            backend.managed().restartIdleTime(permission.authorize(actor), existing.get());
        }
    }

    /** Stores the change, unless it now differs from the one that has been recorded in the audit log. */
    Result store(Actor actor, Result audited) throws IOException, ChangeRefusedException {
        return apply(actor, Step.STORE, audited);
    }

    private Result apply(Actor actor, Step last, @Nullable Result audited) throws IOException, ChangeRefusedException {
        Request request =
                new Request(permission.authorize(actor), document, mode, this::covers, permission::maySet, audited);
        if (mode == Mode.CREATE && seen != null && backend.registry().damaged().containsKey(document.name())) {
            throw new ChangeRefusedException(
                    "already_exists", "the namespace " + document.name() + " already exists, and its data is damaged");
        }
        try {
            return backend.tenants().editor().apply(request, last, backend.deleter()::requireUnused);
        } catch (IllegalArgumentException e) {
            throw new ChangeRefusedException("invalid_settings", String.valueOf(e.getMessage()));
        }
    }

    /**
     * An update must not overwrite settings or a trust that the user has not seen. Nor may it reach a later namespace of the same
     * name, in which the user may have no role.
     */
    private boolean covers(NamespaceRecord latest) {
        boolean isAsSeen = seen != null
                && seen.id().equals(latest.id())
                && seen.settings().equals(latest.settings())
                && (document.trust() == null || Objects.equals(seen.external(), latest.external()));
        return (mode != Mode.UPDATE || isAsSeen) && permission.covers(latest);
    }
}
