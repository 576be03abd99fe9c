package io.rollcall.server.tenant.kubernetes;

import io.rollcall.server.access.token.TokenClaims;
import io.rollcall.server.base.config.KubernetesRule;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.tenant.identity.EnrolledIdentity.Pod;
import io.rollcall.server.tenant.kubernetes.KubernetesKeys.SignedToken;
import io.rollcall.text.Printable;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A verified service account token of a pod that belongs to the StatefulSet in a {@link KubernetesRule}. These claims
 * identify the pod:
 *
 * <pre>
 *   "sub": "system:serviceaccount:NAMESPACE:ACCOUNT",
 *   "kubernetes.io": {"pod": {"name": "STATEFULSET-ORDINAL", "uid": "…"}, …}
 * </pre>
 */
public record PodToken(Pod pod, long ordinal) {
    private static final Duration MAX_LIFETIME = Duration.ofHours(1);
    private static final int MAX_QUOTED_LENGTH = 200;

    /**
     * The maximum length of a pod's uid. A limit is needed because the uid is written to the store and to the audit
     * log. A real uid is a UUID, which has 36 characters.
     */
    private static final int MAX_UID_LENGTH = 128;

    /**
     * Matches the name of a StatefulSet's pod, and captures the StatefulSet's name and the pod's ordinal. Kubernetes
     * writes ordinals without leading zeros, so {@code web-01} is not a pod of the StatefulSet {@code web}.
     */
    private static final Pattern POD_NAME = Pattern.compile("(.+)-(0|[1-9][0-9]{0,9})");

    /**
     * Checks the claims of a token against a namespace's rule.
     *
     * @throws RefusedException if a claim does not match. Any workload in the Kubernetes cluster can provoke this
     *     error, so the message does not reveal the service account or StatefulSet that the rule expects.
     */
    public static PodToken check(
            SignedToken token, String trustDomain, String namespace, KubernetesRule rule, Instant now) {
        TokenClaims claims = token.claims();
        String issuer = claims.requiredString("iss");
        if (!issuer.equals(token.expectedIssuer())) {
            throw notInRule("the issuer", issuer, namespace);
        }
        String audience = KubernetesRule.audience(trustDomain, namespace);
        if (!claims.requiredStrings("aud").contains(audience)) {
            throw refused("it lacks the audience " + audience + "; use a projected token with this audience");
        }
        claims.checkTimes(MAX_LIFETIME, true, now);
        String subject = claims.requiredString("sub");
        if (!subject.equals(rule.subject())) {
            throw notInRule("the service account", subject, namespace);
        }
        Pod pod = boundPod(claims);
        Matcher name = POD_NAME.matcher(pod.name());
        if (!name.matches() || !name.group(1).equals(rule.statefulSet())) {
            throw notInRule("the pod", pod.name(), namespace);
        }
        return new PodToken(pod, Long.parseLong(name.group(2)));
    }

    private static Pod boundPod(TokenClaims claims) {
        Map<?, ?> binding = claims.object("kubernetes.io");
        if (binding != null
                && binding.get("pod") instanceof Map<?, ?> pod
                && pod.get("name") instanceof String name
                && pod.get("uid") instanceof String uid) {
            if (uid.length() > MAX_UID_LENGTH) {
                throw refused("the pod's uid is too long");
            }
            return new Pod(name, uid, claims.requiredTime("iat"));
        }
        throw refused("it is not bound to a pod; use a projected token from the pod's own volume");
    }

    private static RefusedException notInRule(String what, String value, String namespace) {
        return refused(what + " '" + Printable.line(value, MAX_QUOTED_LENGTH) + "' does not match the Kubernetes rule;"
                + " compare it with 'rollcall namespace show " + namespace + "'");
    }

    private static RefusedException refused(String problem) {
        return Refusal.TOKEN_INVALID.because("token: " + problem);
    }
}
