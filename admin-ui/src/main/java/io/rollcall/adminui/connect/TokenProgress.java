package io.rollcall.adminui.connect;

import io.rollcall.adminui.ConsoleBackend;
import io.rollcall.adminui.ConsoleReports.EventKind;
import io.rollcall.adminui.ConsoleReports.GatewayEvent;
import io.rollcall.adminui.ConsoleReports.JoinReport;
import io.rollcall.adminui.EventQuery;
import io.rollcall.adminui.nodes.NodeDiagnosis;
import io.rollcall.adminui.nodes.NodeProblem;
import io.rollcall.adminui.page.Formats;
import io.rollcall.records.EnrolledIdentity;
import io.rollcall.records.IdentityName;
import io.rollcall.records.JoinTokenRecord;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The progress of a join token's holder, from using the token to sending heartbeats. For a token with several uses, it
 * follows the node that enrolled last.
 */
public record TokenProgress(JoinTokenRecord token, List<JoinStep> steps, Instant now) {
    private static final int MAX_REFUSALS = 200;

    static TokenProgress of(ConsoleBackend backend, JoinTokenRecord token, Instant now) {
        String namespace = token.namespace().name();
        Optional<EnrolledIdentity> identity = Optional.ofNullable(token.lastEnrolled())
                .flatMap(name -> backend.enrollment().identity(namespace, name))
                .filter(found -> token.id().equals(found.joinToken()));
        List<JoinStep> steps = new ArrayList<>();
        steps.add(tokenStep(token, refusal(backend, token, identity), now));
        steps.add(enrolledStep(token, identity));
        if (enrollsNodes(token)) {
            steps.addAll(identity.map(node -> nodeSteps(backend, node, now))
                    .orElseGet(() -> afterEnrollment(JoinStep.waiting("Connected"))));
        }
        return new TokenProgress(token, steps, now);
    }

    /** Returns the token's latest refusal, unless its node has received credentials since then. */
    private static Optional<GatewayEvent> refusal(
            ConsoleBackend backend, JoinTokenRecord token, Optional<EnrolledIdentity> identity) {
        EventQuery refusals = EventQuery.newest(MAX_REFUSALS)
                .inNamespace(token.namespace().name())
                .ofKind(EventKind.REFUSAL);
        return backend.reports().events(refusals).events().stream()
                .filter(event -> event.isEnrollmentRefusal() && event.summary().contains(token.id()))
                .findFirst()
                .filter(event -> identity.stream()
                        .noneMatch(found ->
                                found.renewedAt().truncatedTo(ChronoUnit.MILLIS).isAfter(event.time())));
    }

    private static JoinStep tokenStep(JoinTokenRecord token, Optional<GatewayEvent> refusal, Instant now) {
        String name = "Join token";
        if (refusal.isPresent()) {
            return JoinStep.failed(name, NodeProblem.of(NodeProblem.Stage.ENROLLMENT, refusal.get()));
        }
        if (token.uses() > 0) {
            return JoinStep.done(
                    name,
                    Formats.number(token.uses()) + " of "
                            + Formats.count(token.options().maxUses(), "use", "uses"));
        }
        return switch (token.state(now)) {
            case EXPIRED -> failed(name, "the join token expired before it was used");
            case REVOKED -> failed(name, "the join token was revoked before it was used");
            case USABLE, USED -> JoinStep.waiting(name);
        };
    }

    private static JoinStep enrolledStep(JoinTokenRecord token, Optional<EnrolledIdentity> identity) {
        String name = "Enrolled";
        if (identity.isPresent()) {
            IdentityName enrolled = identity.get().name();
            return JoinStep.done(
                    name + " as " + enrolled.kind().label() + " " + enrolled.name(),
                    Formats.timestamp(identity.get().enrolledAt()));
        }
        return token.uses() == 0
                ? JoinStep.waiting(name)
                : failed(
                        name,
                        token.lastEnrolled() + " has since been forgotten, or has enrolled with another join token");
    }

    private static JoinStep failed(String name, String summary) {
        return JoinStep.failed(
                name,
                new NodeProblem(NodeProblem.Stage.ENROLLMENT, summary, "create a new join token", Optional.empty()));
    }

    /** Merges the steps of the connection and its credentials into one, because the gateway has issued them. */
    private static List<JoinStep> nodeSteps(ConsoleBackend backend, EnrolledIdentity node, Instant now) {
        NodeDiagnosis diagnosis = new NodeDiagnosis(
                backend, node.namespace().name(), node.name().nodeId().orElseThrow(), now);
        List<JoinStep> all = JoinStep.of(diagnosis);
        JoinReport report = diagnosis.report();
        Optional<NodeProblem> refused =
                diagnosis.problem().filter(problem -> problem.stage().compareTo(NodeProblem.Stage.REGISTRATION) < 0);
        if (refused.isPresent()) {
            return afterEnrollment(JoinStep.failed("Connected", refused.get()));
        }
        // After a key was replaced, the registry still lists the machine that had the previous key.
        if (report.node()
                .filter(listed -> !listed.wasActiveAfter(node.enrolledAt().minusMillis(1)))
                .isPresent()) {
            return afterEnrollment(JoinStep.waiting("Connected"));
        }
        JoinStep connection = all.get(0);
        return List.of(
                new JoinStep("Connected", connection.state(), connection.detail(), Optional.empty()),
                all.get(all.size() - 2),
                all.get(all.size() - 1));
    }

    private static List<JoinStep> afterEnrollment(JoinStep connected) {
        return List.of(connected, JoinStep.waiting(JoinStep.REGISTERED), JoinStep.waiting(JoinStep.HEARTBEATS));
    }

    private static boolean enrollsNodes(JoinTokenRecord token) {
        IdentityName identity = token.options().identity();
        return identity == null || identity.nodeId().isPresent();
    }

    public boolean enrollsNodes() {
        return enrollsNodes(token);
    }

    /** Returns whether the last step is done, even if the token has since been refused to another key. */
    public boolean isComplete() {
        return steps.get(steps.size() - 1).state() == JoinStep.State.DONE;
    }

    /** Returns the directory that the page's commands use for a token's credentials, such as {@code alpha-node}. */
    public static String directory(JoinTokenRecord token) {
        IdentityName identity = token.options().identity();
        return token.namespace().name() + "-"
                + (identity == null ? "node" : identity.toString().replace('/', '-'));
    }
}
