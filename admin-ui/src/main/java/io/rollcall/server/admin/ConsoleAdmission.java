package io.rollcall.server.admin;

import io.rollcall.server.admin.ConsoleActions.ActionRefusedException;
import io.rollcall.server.admin.ConsoleActions.Actor;
import io.rollcall.server.store.records.RecordStore;
import io.rollcall.server.store.records.WriteConflictException;
import io.rollcall.server.tenant.state.CertificateBlock;
import io.rollcall.server.tenant.state.MemberCertificate;
import io.rollcall.server.tenant.state.QuotaChange;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * The part of {@link ConsoleBackend} that lets administrators block certificates and override the configured quotas.
 * When a method returns, the change is durable and in effect on this gateway. Other gateways that share the
 * {@link RecordStore} apply the change shortly afterward.
 *
 * <p>A method throws an {@link IOException} if the change cannot be stored. In that case nothing has changed. The
 * exception is a {@link WriteConflictException} if another request changed the block, the override or the actor's
 * account first.
 */
public interface ConsoleAdmission {

    /** Returns the blocked certificates, most recently blocked first. */
    List<CertificateBlock> blocks();

    /**
     * Blocks a client certificate as if its CA had revoked it. Connections and streams that use it are closed within
     * five seconds.
     *
     * @throws ActionRefusedException if the certificate is already blocked, or if its namespace is unknown or already
     *     has the maximum number of blocked certificates
     */
    void block(Actor actor, MemberCertificate certificate, String reason) throws IOException, ActionRefusedException;

    /**
     * Removes a block, which must be one of the current {@link #blocks}.
     */
    void unblock(Actor actor, CertificateBlock block) throws IOException, ActionRefusedException;

    /**
     * Overrides the configured value of a namespace's quota. The new value applies to all subsequent calls from nodes.
     *
     * @param quota the name of the setting, such as {@code quota-nodes}
     * @param value the new value in configuration syntax, such as {@code 500} or {@code 16MiB}
     * @param previous the override that the user intends to replace, or empty if the configured value is in effect
     * @throws ActionRefusedException if the value is invalid for this setting; the error message is the same as for an
     *     invalid value in the configuration file
     */
    void changeQuota(
            Actor actor, String namespace, String quota, String value, String reason, Optional<QuotaChange> previous)
            throws IOException, ActionRefusedException;

    /**
     * Removes an administrator's override of a quota, so that the value from the configuration applies again.
     */
    void restoreQuota(Actor actor, QuotaChange override) throws IOException, ActionRefusedException;
}
