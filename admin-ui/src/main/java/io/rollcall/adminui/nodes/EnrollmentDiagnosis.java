package io.rollcall.adminui.nodes;

import io.rollcall.adminui.ConsoleReports.GatewayEvent;
import io.rollcall.records.EnrolledIdentity;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The part of {@link NodeDiagnosis} that applies to managed namespaces.
 *
 * @param identity the node's identity, or empty if it never enrolled or was forgotten
 */
record EnrollmentDiagnosis(Optional<EnrolledIdentity> identity, Instant now) {
    private static final String ENROLL_AGAIN =
            "enroll it again with a new join token and an empty credentials directory";

    /** Consults the stored identity, because revoking a disconnected node causes no refusal. */
    Optional<NodeProblem> lostAccess() {
        Optional<NodeProblem> revoked = identity.map(EnrolledIdentity::revocation)
                .map(revocation -> problem(
                        revocation.by() + " revoked the node"
                                + (revocation.reason().isEmpty() ? "" : ": " + revocation.reason()),
                        "if the node should regain access, forget it, and " + ENROLL_AGAIN));
        return revoked.or(() -> identity.filter(found -> found.state(now) == EnrolledIdentity.State.EXPIRED)
                .map(found -> problem(
                        "the node's key has expired, because the node did not renew its credentials for 30 days",
                        "if the node should regain access, " + ENROLL_AGAIN)));
    }

    private static NodeProblem problem(String summary, String remedy) {
        return new NodeProblem(NodeProblem.Stage.CERTIFICATE, summary, remedy, Optional.empty());
    }

    /** Returns the latest refused request for credentials, unless the node has received credentials since then. */
    Optional<NodeProblem> refusedRequest(Stream<GatewayEvent> newestFirst) {
        return newestFirst
                .filter(GatewayEvent::isEnrollmentRefusal)
                .findFirst()
                .filter(refusal ->
                        identity.stream().noneMatch(found -> found.renewedAt().isAfter(refusal.time())))
                .map(refusal -> NodeProblem.of(NodeProblem.Stage.CERTIFICATE, refusal));
    }

    /** Returns whether the event concerns a key that the node had before it enrolled its current key. */
    boolean isObsolete(GatewayEvent event) {
        return identity.filter(found -> event.time().isBefore(found.enrolledAt().truncatedTo(ChronoUnit.MILLIS)))
                .isPresent();
    }

    /** Replaces the general advice for a refusal with advice that fits the node's enrollment. */
    NodeProblem explain(String cause, NodeProblem problem) {
        if (cause.equals("KEY_NOT_ENROLLED")) {
            return identity.isPresent()
                    ? new NodeProblem(
                            problem.stage(),
                            "a client used a key that this node has replaced by enrolling again",
                            "stop the client that uses the old credentials directory, and start the node with the new one",
                            problem.event())
                    : new NodeProblem(
                            problem.stage(),
                            "the node's key is no longer enrolled, because an administrator forgot the node",
                            "if the node should regain access, " + ENROLL_AGAIN,
                            problem.event());
        }
        if (identity.isPresent() && cause.endsWith("_EXPIRED")) {
            return new NodeProblem(
                    problem.stage(),
                    problem.summary(),
                    "check that the node can reach the enrollment port; unless it uses one of Rollcall's clients, run"
                            + " 'rollcall enroll --keep' to renew its credentials",
                    problem.event());
        }
        return problem;
    }
}
