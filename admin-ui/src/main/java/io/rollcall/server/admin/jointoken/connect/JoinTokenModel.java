package io.rollcall.server.admin.jointoken.connect;

import com.google.common.base.Ascii;
import io.rollcall.server.admin.jointoken.JoinTokenFacade;
import io.rollcall.server.admin.node.IdentityFacade;
import io.rollcall.server.admin.node.JoinStep;
import io.rollcall.server.admin.node.NodeFacade;
import io.rollcall.server.admin.view.Diagnosis;
import io.rollcall.server.admin.view.Diagnosis.Problem;
import io.rollcall.server.admin.view.Diagnosis.Stage;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.server.registry.BootstrapPolicy;
import io.rollcall.server.tenant.identity.EnrolledIdentity;
import io.rollcall.server.tenant.jointoken.JoinTokenRecord;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The model of the "Connect a node" page after a join token was created. The page shows the progress of the machine
 * that uses the token, from its enrollment to its first heartbeat. For a token with several uses, the page shows the
 * node that enrolled last.
 */
public record JoinTokenModel(JoinTokenRecord token, BootstrapPolicy policy, List<JoinStep> steps, Instant now) {
    static JoinTokenModel of(AdminFacade facade, JoinTokenRecord token, BootstrapPolicy policy, Instant now) {
        String namespace = token.namespace().name();
        Optional<IdentityName> enrolled = Optional.ofNullable(token.lastEnrolled())
                .flatMap(name -> new IdentityFacade(facade).find(namespace, name))
                .filter(found -> token.id().equals(found.joinToken()))
                .map(EnrolledIdentity::name);
        Optional<Problem> problem =
                new JoinTokenFacade(facade).lastRefusal(token).or(() -> unusable(token, now));
        List<JoinStep> steps = new ArrayList<>();
        steps.add(new JoinStep("Join token", token.uses() > 0, problem));
        steps.add(enrolledStep(token, enrolled));
        if (enrollsNodes(token)) {
            Diagnosis node = enrolled.map(name -> new NodeFacade(facade)
                            .diagnosis(namespace, name.nodeId().orElseThrow()))
                    .orElse(Diagnosis.UNSEEN);
            steps.add(JoinStep.of("Connected", Stage.CONNECTION, Stage.TOKEN, node));
            steps.add(JoinStep.of("Registered", Stage.REGISTRATION, Stage.REGISTRATION, node));
            steps.add(JoinStep.of("Heartbeats", Stage.HEARTBEAT, Stage.HEARTBEAT, node));
        }
        return new JoinTokenModel(token, policy, steps, now);
    }

    private static Optional<Problem> unusable(JoinTokenRecord token, Instant now) {
        if (token.uses() > 0) {
            return Optional.empty();
        }
        return switch (token.state(now)) {
            case EXPIRED -> problem("the join token expired before it was used");
            case REVOKED -> problem("the join token was revoked before it was used");
            case USABLE, USED -> Optional.empty();
        };
    }

    private static JoinStep enrolledStep(JoinTokenRecord token, Optional<IdentityName> enrolled) {
        if (enrolled.isPresent()) {
            IdentityName name = enrolled.get();
            return new JoinStep("Enrolled as " + name.kind().label() + " " + name.name(), true, Optional.empty());
        }
        String lost = token.lastEnrolled() + " has since been removed, or has enrolled with another join token";
        return new JoinStep("Enrolled", false, token.uses() == 0 ? Optional.empty() : problem(lost));
    }

    private static Optional<Problem> problem(String summary) {
        return Optional.of(new Problem(summary, "create a new join token", Optional.empty()));
    }

    public static boolean enrollsNodes(JoinTokenRecord token) {
        IdentityName identity = token.options().identity();
        return identity == null || identity.nodeId().isPresent();
    }

    /**
     * Returns whether the node has completed the last step of the checklist. Earlier steps are ignored, because the
     * step "Join token" also shows a problem if the gateway later refuses another machine that uses the same token.
     */
    public boolean isComplete() {
        return steps.getLast().isDone();
    }

    public String sample(Language language) {
        return language.sample(policy, directory(token), token.id().hashCode());
    }

    /**
     * Returns the credentials directory for the page's commands, such as {@code ~/alpha-node-k3x9}. Each token gets its
     * own, because two processes with one directory are the same node.
     */
    public static String directory(JoinTokenRecord token) {
        IdentityName identity = token.options().identity();
        return "~/" + token.namespace().name() + "-"
                + (identity == null
                        ? "node-" + Ascii.truncate(token.id(), 4, "")
                        : identity.toString().replace('/', '-'));
    }

    /** Returns whether the programs get no directory, so that each of their starts is a new node. */
    public static boolean enrollsEachStart(JoinTokenRecord token, BootstrapPolicy policy) {
        return policy == BootstrapPolicy.WHEN_EMPTY && token.options().maxUses() > 1;
    }
}
