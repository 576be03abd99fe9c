package io.rollcall.client.internal.enrollment;

import com.google.gson.Gson;
import io.rollcall.client.CredentialsException;
import io.rollcall.client.EnrollmentException;
import io.rollcall.client.internal.credentials.BearerToken;
import io.rollcall.client.internal.credentials.CredentialFile;
import io.rollcall.client.internal.credentials.JsonFields;
import io.rollcall.client.internal.credentials.SpiffeId;
import io.rollcall.net.HostPort;
import io.rollcall.pem.CertificateChain;
import io.rollcall.pem.Pem;
import io.rollcall.pem.PemException;
import io.rollcall.text.Printable;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A successful reply to {@code POST /v1/enroll}. It is fully validated before anything is written, so that an invalid
 * reply cannot replace working files.
 */
final class EnrollmentReply {
    private final Map<String, String> files = new LinkedHashMap<>();
    private final Map<String, Object> state = new LinkedHashMap<>();
    private final String identity;
    private final X509Certificate certificate;
    private final Optional<String> revocations;

    private EnrollmentReply(
            JsonFields reply, HostPort gateway, String namespace, X509Certificate certificate, Instant now) {
        this.certificate = certificate;
        identity = reply.text("identity");
        revocations = reply.optionalText("revocations");
        files.put(EnrollmentDirectory.CERTIFICATE, reply.text("certificate"));
        files.put(EnrollmentDirectory.TOKEN, reply.text("token") + "\n");
        files.put(EnrollmentDirectory.GATEWAY_CA, reply.text("gateway_ca"));
        files.put(EnrollmentDirectory.BUNDLE, reply.text("bundle"));
        state.put("namespace", namespace);
        state.put("identity", identity);
        state.put("targets", reply.addresses("targets"));
        // Store the address that has just worked, in addition to those in the reply. If an administrator has mistyped
        // the addresses in the gateway's configuration, the node needs this one to fetch the corrected list.
        Set<String> addresses = new LinkedHashSet<>(reply.addresses("enroll_addresses"));
        addresses.add(gateway.toString());
        state.put("enroll_addresses", addresses);
        state.put("version", reply.text("version"));
        // If this machine's clock is ahead, the credentials seem to expire sooner than the gateway assumes. Renew after
        // at most three quarters of the time that remains on this clock.
        long remaining = certificate.getNotAfter().toInstant().getEpochSecond() - now.getEpochSecond();
        long delay = Math.min(reply.seconds("renew_after"), remaining * 3 / 4);
        state.put("renew_at", now.getEpochSecond() + Math.max(1, delay));
    }

    /** @throws EnrollmentException if the reply is malformed, or its credentials are not valid on this machine */
    static EnrollmentReply parse(byte[] body, HostPort gateway, EnrollmentRequest request, Instant now) {
        X509Certificate certificate;
        EnrollmentReply parsed;
        try {
            JsonFields reply = JsonFields.parse(body);
            certificate = CertificateChain.of(
                            certificates(reply, "certificate"), request.key().getPrivate())
                    .orElseThrow(() -> new IllegalArgumentException("the certificate is for another key"))
                    .path()
                    .getFirst();
            certificates(reply, "gateway_ca");
            certificates(reply, "bundle");
            parsed = new EnrollmentReply(reply, gateway, request.namespace(), certificate, now);
            String uri = SpiffeId.of(certificate, Path.of("the certificate")).uri();
            if (!uri.endsWith("/ns/" + request.namespace() + "/" + parsed.identity)) {
                throw new IllegalArgumentException("the certificate is for another identity");
            }
            BearerToken.validate(reply.text("token"), certificate, Path.of("the token"));
        } catch (IllegalArgumentException | CredentialsException e) {
            throw new EnrollmentException(
                    EnrollmentFailures.INVALID_REPLY,
                    false,
                    "gateway " + gateway + " sent an invalid reply: "
                            + Printable.line(String.valueOf(e.getMessage()), EnrollmentPort.MAX_QUOTED_LENGTH),
                    e);
        }
        requireValidNow(certificate, gateway, now);
        return parsed;
    }

    private static List<X509Certificate> certificates(JsonFields reply, String field) {
        try {
            return Pem.certificates(reply.text(field).getBytes(StandardCharsets.UTF_8));
        } catch (PemException e) {
            throw new IllegalArgumentException("the field '" + field + "' " + e.getMessage(), e);
        }
    }

    /**
     * Throws if the new certificate is expired or not yet valid according to this machine's clock. That can happen
     * because the gateway accepts a request from a machine whose clock is up to five minutes off. Five minutes can be
     * more than the certificate's lifetime, or more than the time by which the gateway backdates it.
     */
    private static void requireValidNow(X509Certificate certificate, HostPort gateway, Instant now) {
        Instant notBefore = certificate.getNotBefore().toInstant();
        Instant expiresAt = certificate.getNotAfter().toInstant();
        if (now.isBefore(notBefore) || !now.isBefore(expiresAt)) {
            throw EnrollmentFailures.clockSkew("the new credentials from gateway " + gateway
                    + (now.isBefore(notBefore) ? " are not valid until " + notBefore : " expire at " + expiresAt)
                    + ", but this machine's clock shows " + now.truncatedTo(ChronoUnit.SECONDS)
                    + "; synchronize the clocks of this machine and the gateway");
        }
    }

    void requireIdentity(String expected) {
        if (!identity.equals(expected)) {
            throw EnrollmentFailures.permanent(
                    EnrollmentFailures.INVALID_REPLY,
                    "the gateway now assigns " + identity + " to the key of " + expected
                            + ", but a directory cannot change its identity; enroll again in an empty directory");
        }
    }

    /**
     * Returns whether this reply should replace the installed credentials, because those are damaged, due for renewal
     * or outdated.
     *
     * <p>Outdated credentials usually have a different {@code version} than this reply. However, the version changes
     * only with the gateways' addresses and CAs, so comparing it is not enough. Suppose that the node enrolled again
     * earlier, but never received the new credentials. The installed ones may then date from before the namespace was
     * recreated, or from before the node became ephemeral, and still have the current version. To detect that, this
     * method also compares the namespace's CAs and the certificate's subject.
     */
    boolean supersedes(EnrollmentState installed, Instant now) {
        if (installed.damage().isPresent()) {
            return true;
        }
        byte[] bundle = CredentialFile.read(installed.files().certificate().resolveSibling(EnrollmentDirectory.BUNDLE));
        X509Certificate old =
                CredentialFile.certificates(installed.files().certificate()).getFirst();
        return !installed.isValidAt(now)
                || !old.getSubjectX500Principal().equals(certificate.getSubjectX500Principal())
                || !now.isBefore(installed.renewAt())
                || !installed.version().equals(state.get("version"))
                || !new String(bundle, StandardCharsets.UTF_8).equals(files.get(EnrollmentDirectory.BUNDLE));
    }

    /** Returns the text of the namespace's revocation list, or empty if the gateway has not sent it. */
    Optional<String> revocations() {
        return revocations;
    }

    /** Returns the content of each file in the {@code issued-…} directory, by name. */
    Map<String, String> files(Optional<String> joinTokenId, Optional<Path> kubernetesToken) {
        Map<String, Object> json = new LinkedHashMap<>(state);
        joinTokenId.ifPresent(id -> json.put("join_token_id", id));
        kubernetesToken.ifPresent(file -> json.put("kubernetes_token_file", file.toString()));
        Map<String, String> all = new LinkedHashMap<>(files);
        all.put(EnrollmentDirectory.STATE, new Gson().toJson(json) + "\n");
        return all;
    }
}
