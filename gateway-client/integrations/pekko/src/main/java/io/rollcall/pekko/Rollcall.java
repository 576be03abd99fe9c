package io.rollcall.pekko;

import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.ExtensionId;
import org.apache.pekko.actor.ExtensionIdProvider;

/**
 * A Pekko extension that creates or joins the cluster of the node's Rollcall namespace. Enable it in
 * {@code application.conf}, for a classic or a typed actor system:
 *
 * <pre>
 * pekko.extensions += "io.rollcall.pekko.Rollcall"
 * rollcall.credentials = "/etc/rollcall/node"
 * </pre>
 *
 * <p>Invalid settings or credentials fail the creation of the actor system. The node then joins in the background, and
 * deregisters after it has left the cluster. If the node's epoch ends, or the node is replaced or removed, the
 * extension logs an error and runs {@code CoordinatedShutdown}. A gateway outage does not affect a member.
 *
 * <p>The gateway can list a node as ready before Pekko marks it as {@code Up}. Pekko refuses a node whose configuration
 * is incompatible with the cluster's, for example because it has another downing provider, so stop all nodes for such a
 * change.
 *
 * <p>If the node stops although nobody has asked it to, the extension reports a failure. However, the stop looks
 * orderly if Pekko exits after a fatal error, such as {@link OutOfMemoryError}, or terminates the actor system because
 * its transport or a typed system's guardian has failed. Monitor the process's exit code too.
 */
public final class Rollcall implements ExtensionIdProvider {
    private static final ExtensionId<Membership> ID = new AbstractExtensionId<>() {
        @Override
        public Membership createExtension(ExtendedActorSystem system) {
            return Membership.start(system);
        }
    };

    /** Called by Pekko for the entry in {@code pekko.extensions}. */
    public Rollcall() {}

    /**
     * Returns a stage that completes when this node is {@code Up} and the gateway lists it as ready. The application
     * should serve only after that. The stage fails if the node stops first. There is no timeout.
     */
    public static CompletionStage<Done> ready(ClassicActorSystemProvider system) {
        return ID.get(system).ready();
    }

    @Override
    public ExtensionId<? extends Extension> lookup() {
        return ID;
    }
}
