package io.rollcall.server.admin.backend.advice;

import io.rollcall.admin.NodeTypes;
import io.rollcall.server.access.auth.ConnectionInfo;
import io.rollcall.server.access.auth.LastRefusal;
import io.rollcall.server.access.auth.LastRefusals;
import io.rollcall.server.access.cert.HandshakeFailure.Reason;
import io.rollcall.server.admin.backend.NodeViews;
import io.rollcall.server.admin.backend.events.MachineNames;
import io.rollcall.server.admin.view.Diagnosis;
import io.rollcall.server.admin.view.Diagnosis.Problem;
import io.rollcall.server.admin.view.Diagnosis.Stage;
import io.rollcall.server.base.identity.Caller.NodeCaller;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.NodeStatus;
import io.rollcall.server.registry.SessionEnd;
import io.rollcall.server.tenant.blocklist.CertificateBlocklist;
import io.rollcall.server.tenant.change.Revocation;
import io.rollcall.server.tenant.enroll.EnrollmentRefusedException;
import io.rollcall.server.tenant.enroll.IdentityRules;
import io.rollcall.server.tenant.identity.EnrolledIdentity;
import io.rollcall.server.tenant.identity.EnrollmentState;
import io.rollcall.server.tenant.jointoken.JoinTokenRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Determines why a node is not working. The registry alone cannot show the cause, because a node that the gateway
 * refuses looks the same there as a crashed node. This class therefore also examines the enrolled identities, the
 * recent refusals and the open connections.
 *
 * <p>In a gateway cluster, each gateway knows only the refusals and connections that it has handled itself. Reads only
 * memory. Thread-safe.
 */
public record NodeDiagnoser(
        NodeViews views, LastRefusals refusals, EnrollmentState enrollment, CertificateBlocklist blocklist) {
    /**
     * A node's last-seen time is first set when its lease starts, slightly after the registration and before any
     * heartbeat. The last-seen time therefore proves that a heartbeat has arrived only if it is later than the
     * registration by more than this margin.
     */
    private static final Duration REGISTRATION_MARGIN = Duration.ofMillis(250);

    /**
     * A heartbeat that arrives within this time after a refusal may have been sent before that refusal, so it does not
     * prove that the node has recovered.
     */
    private static final Duration IN_FLIGHT = Duration.ofSeconds(1);

    public MachineNames names() {
        return new MachineNames(enrollment::identity);
    }

    /**
     * Diagnoses a node. The sources of evidence are examined from the most to the least reliable. For example, any
     * client can claim to be this node and be refused. Such a refusal says little about the real node, so it must not
     * hide a cause that the gateway knows for certain.
     */
    public Diagnosis of(NamespaceName namespace, NamespaceState state, NodeId id) {
        NodeCaller caller = new NodeCaller(namespace, id);
        Optional<EnrolledIdentity> identity = identity(caller);
        // If a new machine has enrolled with this ID, the registry may still list the previous one. Ignore an entry
        // that has not been active since the enrollment.
        Optional<Node> node = state.node(id)
                .filter(listed -> identity.isEmpty()
                        || wasActiveAfter(
                                namespace, listed, identity.get().enrolledAt().minusMillis(1)));
        Optional<LastRefusal> refusal = unresolved(namespace, id, node);
        // After a backup is restored, the stored identity may belong to an earlier machine with this ID. The gateway
        // then refuses the current machine because it does not know its key. Report that refusal, even if the stored
        // identity is revoked or expired.
        boolean hasUnknownKey =
                refusal.filter(it -> it.cause() == Reason.KEY_NOT_ENROLLED).isPresent();
        return identity.filter(_ -> !hasUnknownKey)
                .flatMap(this::lostAccess)
                .or(() -> refusal.filter(LastRefusal::isVerified).map(verified -> refused(caller, verified)))
                .or(() -> node.flatMap(_ -> likelyCause(caller)))
                .or(() -> clockSkew(namespace, id)
                        .filter(_ -> node.isEmpty() || node.get().status() != NodeStatus.ACTIVE)
                        .map(skew -> refused(caller, skew)))
                .or(() -> refusal.map(unverified -> refused(caller, unverified)))
                .or(() -> node.map(listed -> ofListed(namespace, listed)))
                .orElseGet(() -> ofUnlisted(caller, state));
    }

    public Optional<Problem> of(JoinTokenRecord token) {
        String namespace = token.namespace().name();
        Optional<EnrolledIdentity> enrolled =
                Optional.ofNullable(token.lastEnrolled()).flatMap(name -> enrollment.identity(namespace, name));
        return refusals.ofJoinToken(new NamespaceName(namespace), token.id())
                .filter(refusal -> !hasRenewedSince(enrolled, refusal))
                .map(refusal -> problem(
                        refusal.message(),
                        RefusalAdvice.forCaller(
                                RefusalAdvice.of(refusal.cause().name()), namespace, OptionalInt.empty()),
                        refusal));
    }

    /**
     * Returns a recent refusal of one of the node's requests, unless the node has since recovered, at this gateway or
     * at another. If there are several such refusals, returns the one with the strongest evidence that the request
     * really came from this node.
     */
    Optional<LastRefusal> unresolved(NamespaceName namespace, NodeId id, Optional<Node> node) {
        NodeCaller caller = new NodeCaller(namespace, id);
        boolean isActive = node.isPresent() && node.get().status() == NodeStatus.ACTIVE;
        return refusals.of(namespace, id)
                .filter(refusal -> refusal.isLockout() || !isActive)
                .filter(refusal -> node.isEmpty() || !wasActiveAfter(namespace, node.get(), refusal.at()))
                .filter(refusal -> !hasRenewedSince(identity(caller), refusal))
                .filter(refusal ->
                        refusal.cause() != Reason.CERTIFICATE_BLOCKED || blocklist.contains(caller, refusal.serial()))
                .findFirst();
    }

    /**
     * Returns the refusal of the node's last attempt to renew its credentials, if the cause was clock skew. Returns
     * empty if the node has renewed since, or could not renew anyway because it is revoked or its key has expired.
     */
    Optional<LastRefusal> clockSkew(NamespaceName namespace, NodeId id) {
        Optional<EnrolledIdentity> identity = identity(new NodeCaller(namespace, id));
        return identity.filter(holder -> lostAccess(holder).isEmpty())
                .flatMap(_ -> refusals.clockSkewOf(namespace, id))
                .filter(refusal -> !hasRenewedSince(identity, refusal));
    }

    boolean isDueToClockSkew(NamespaceName namespace, NodeId id, Enum<?> cause) {
        return RefusalAdvice.isExpiry(cause) && clockSkew(namespace, id).isPresent();
    }

    /**
     * Returns a diagnosis if the identity is revoked or its key has expired. This reads the stored identity, because a
     * node that is not connected causes no refusal that would reveal the problem.
     */
    private Optional<Diagnosis> lostAccess(EnrolledIdentity identity) {
        Revocation revocation = identity.revocation();
        if (revocation != null) {
            String summary = revocation.by() + " revoked the node"
                    + (revocation.reason().isEmpty() ? "" : ": " + revocation.reason());
            String remedy = remedy(identity, EnrollmentRefusedException.Reason.IDENTITY_REVOKED);
            return Optional.of(Diagnosis.failed(Stage.CERTIFICATE, summary, remedy));
        }
        if (identity.state(views.clock().instant()) == EnrolledIdentity.State.EXPIRED) {
            String summary = "the node's key has expired, because the node did not renew its credentials for 30 days";
            String remedy = remedy(identity, EnrollmentRefusedException.Reason.KEY_EXPIRED);
            return Optional.of(Diagnosis.failed(Stage.CERTIFICATE, summary, remedy));
        }
        return Optional.empty();
    }

    private Diagnosis refused(NodeCaller caller, LastRefusal refusal) {
        Problem problem = problem(refusal.message(), remedy(caller, refusal.cause()), refusal);
        return new Diagnosis(view(refusal.stage()), Optional.of(problem));
    }

    private static Stage view(LastRefusal.Stage stage) {
        return switch (stage) {
            case ENROLLMENT, CERTIFICATE -> Stage.CERTIFICATE;
            case TOKEN -> Stage.TOKEN;
            case REGISTRATION -> Stage.REGISTRATION;
        };
    }

    private static Problem problem(String summary, String remedy, LastRefusal refusal) {
        NodeTypes.LastRefusal view = new NodeTypes.LastRefusal(
                refusal.cause().name(), refusal.at(), refusal.address(), refusal.isVerified());
        return new Problem(summary, remedy, Optional.of(view));
    }

    /**
     * Infers the cause from the credentials that the node last used. Some failures leave no refusal: for example,
     * Rollcall's clients do not send a token that has expired.
     */
    private Optional<Diagnosis> likelyCause(NodeCaller caller) {
        return views.credentials()
                .likelyCause(caller.namespace(), caller.node())
                .filter(cause -> cause.reason() != Reason.CERTIFICATE_BLOCKED) // The block may have been lifted.
                .map(cause -> Diagnosis.failed(
                        view(LastRefusal.stageOf(cause.reason())),
                        "the node has stopped sending heartbeats; likely cause: " + cause.label(),
                        remedy(caller, cause.reason())));
    }

    private String remedy(NodeCaller caller, Enum<?> cause) {
        return RefusalAdvice.forCaller(
                remedyWithPlaceholders(caller, cause),
                caller.namespace().value(),
                OptionalInt.of(caller.node().value()));
    }

    /** Returns the remedy for this caller and others like it, with the placeholders of {@link RefusalAdvice}. */
    String remedyWithPlaceholders(NodeCaller caller, Enum<?> cause) {
        if (cause == Reason.KEY_NOT_ENROLLED) {
            return IdentityRules.readmissionAdvice();
        }
        if (isDueToClockSkew(caller.namespace(), caller.node(), cause)) {
            return "the node's clock blocks its renewal; "
                    + RefusalAdvice.of(EnrollmentRefusedException.Reason.CLOCK_SKEW);
        }
        return identity(caller).isPresent() ? RefusalAdvice.ofEnrolledNode(cause) : RefusalAdvice.of(cause.name());
    }

    private static String remedy(EnrolledIdentity identity, EnrollmentRefusedException.Reason reason) {
        return RefusalAdvice.forCaller(
                RefusalAdvice.of(reason),
                identity.namespace().name(),
                identity.name().nodeId());
    }

    private Diagnosis ofListed(NamespaceName namespace, Node node) {
        if (node.status() != NodeStatus.ACTIVE) {
            return Diagnosis.failed(
                    Stage.HEARTBEAT,
                    "the node has stopped sending heartbeats",
                    "check that the node is running; to test its connection to the gateway, " + RefusalAdvice.DOCTOR);
        }
        boolean hasHeartbeat = lastSeen(namespace, node).isAfter(node.joinedAt().plus(REGISTRATION_MARGIN));
        return new Diagnosis(hasHeartbeat ? Stage.WORKING : Stage.HEARTBEAT, Optional.empty());
    }

    private Diagnosis ofUnlisted(NodeCaller caller, NamespaceState state) {
        List<ConnectionInfo> open = views.connections().of(caller);
        if (open.stream().allMatch(connection -> connection.token().isEmpty())) {
            return open.isEmpty() ? Diagnosis.UNSEEN : new Diagnosis(Stage.TOKEN, Optional.empty());
        }
        List<SessionEnd> ended = state.endedSessions().of(caller.node());
        return !ended.isEmpty() && ended.getFirst().reason().isRemoval()
                ? Diagnosis.failed(
                        Stage.REGISTRATION, "the node has left or was evicted", "to rejoin, restart the node")
                : new Diagnosis(Stage.REGISTRATION, Optional.empty());
    }

    private Optional<EnrolledIdentity> identity(NodeCaller caller) {
        return enrollment.identity(
                caller.namespace().value(), IdentityName.node(caller.node().value()));
    }

    private static boolean hasRenewedSince(Optional<EnrolledIdentity> identity, LastRefusal refusal) {
        return identity.isPresent() && identity.get().renewedAt().isAfter(refusal.at());
    }

    private boolean wasActiveAfter(NamespaceName namespace, Node node, Instant time) {
        return node.joinedAt().isAfter(time) || lastSeen(namespace, node).isAfter(time.plus(IN_FLIGHT));
    }

    private Instant lastSeen(NamespaceName namespace, Node node) {
        return views.leases().lastSeen(namespace, node, views.clock().instant());
    }
}
