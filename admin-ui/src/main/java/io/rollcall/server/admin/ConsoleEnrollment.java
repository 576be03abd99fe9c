package io.rollcall.server.admin;

import io.rollcall.join.JoinToken;
import io.rollcall.server.admin.ConsoleActions.ActionRefusedException;
import io.rollcall.server.admin.ConsoleActions.Actor;
import io.rollcall.server.store.records.WriteConflictException;
import io.rollcall.server.tenant.state.EnrolledIdentity;
import io.rollcall.server.tenant.state.IdentityName;
import io.rollcall.server.tenant.state.JoinTokenOptions;
import io.rollcall.server.tenant.state.JoinTokenRecord;
import io.rollcall.server.tenant.state.ManagedNamespace;
import io.rollcall.server.tenant.state.NamespaceSettings;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * The part of {@link ConsoleBackend} for managed namespaces, their join tokens and their enrolled identities. When a
 * method returns, its change is durable and in effect on this gateway. The queries never block.
 *
 * <p>A change throws {@link ActionRefusedException} if the namespace is not managed, or for the reasons that the method
 * lists. It throws {@link IOException} if the store did not confirm the change. That exception is a
 * {@link WriteConflictException} if another request changed the namespace or the actor's account first.
 */
public interface ConsoleEnrollment {

    /** Returns whether this gateway has a master key, without which it can issue nothing. */
    boolean isEnabled();

    /** Returns the settings that a new namespace gets unless its creator chooses others. */
    NamespaceSettings initialSettings();

    /** Returns a managed namespace, or empty if the namespace does not exist or is defined by files. */
    Optional<ManagedNamespace> namespace(String name);

    /**
     * Creates a managed namespace with a new CA. Requires an administrator of all namespaces.
     *
     * @throws ActionRefusedException if the name is invalid or in use, or the master key is missing or wrong
     */
    void createNamespace(Actor actor, String name, NamespaceSettings settings)
            throws IOException, ActionRefusedException;

    /**
     * Replaces a namespace's settings. Requires an administrator of all namespaces, because the gateway fetches the URL
     * in a Kubernetes rule.
     *
     * @param previous the namespace as the user saw it
     */
    void configureNamespace(Actor actor, ManagedNamespace previous, NamespaceSettings settings)
            throws IOException, ActionRefusedException;

    /**
     * Starts a CA rotation, which completes automatically. Requires an administrator of the namespace.
     *
     * @param immediately whether the new CA signs without waiting until all nodes trust it. This also recovers a
     *     namespace whose master key was lost or replaced, so it requires an administrator of all namespaces.
     * @return the namespace with the schedule of the rotation
     * @throws ActionRefusedException if a rotation is in progress, or the master key is missing or wrong
     */
    ManagedNamespace rotateCa(Actor actor, String namespace, boolean immediately)
            throws IOException, ActionRefusedException;

    /** Returns the join token for pods, which has no secret, or empty if the namespace has no Kubernetes rule. */
    Optional<JoinToken> kubernetesJoinToken(String namespace);

    /** Returns a namespace's join tokens, newest first. A token stays listed for a week after it expires. */
    List<JoinTokenRecord> joinTokens(String namespace);

    /**
     * Creates a join token. Requires an administrator of the namespace.
     *
     * @throws ActionRefusedException if the token could enroll nobody, or the namespace has too many usable tokens
     */
    CreatedToken createJoinToken(Actor actor, String namespace, JoinTokenOptions options)
            throws IOException, ActionRefusedException;

    /** @param token the token with its secret, which cannot be retrieved again */
    record CreatedToken(JoinToken token, JoinTokenRecord stored) {}

    /**
     * Revokes a join token, which does not affect the identities that it has enrolled. Requires an administrator of the
     * namespace.
     *
     * @throws ActionRefusedException if the token does not exist or is already revoked
     */
    void revokeJoinToken(Actor actor, String namespace, String id, String reason)
            throws IOException, ActionRefusedException;

    /** Returns a namespace's enrolled and revoked identities, ordered by name. */
    List<EnrolledIdentity> identities(String namespace);

    Optional<EnrolledIdentity> identity(String namespace, IdentityName name);

    /**
     * Revokes an identity (E4): closes its connections within five seconds, removes it from the node list, and blocks
     * its name until it is {@linkplain #forget forgotten}. Requires an administrator of the namespace.
     *
     * @return the id of the identity's join token, if that token was still usable. It is revoked too, because the
     *     revoked node could use it to enroll under another id.
     * @throws ActionRefusedException if the identity is not enrolled or is already revoked
     */
    Optional<String> revoke(Actor actor, String namespace, IdentityName name, String reason)
            throws IOException, ActionRefusedException;

    /**
     * Deletes an enrolled or revoked identity, so that its name can be enrolled again with a new key. Its credentials
     * stop working. Requires an administrator of the namespace.
     *
     * @throws ActionRefusedException if the identity is not enrolled
     */
    void forget(Actor actor, String namespace, IdentityName name) throws IOException, ActionRefusedException;
}
