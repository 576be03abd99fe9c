package io.rollcall.adminui;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.rollcall.adminui.ConsoleActions.ActionRefusedException;
import io.rollcall.adminui.ConsoleActions.Actor;
import java.io.IOException;
import java.math.BigInteger;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The part of {@link ConsoleBackend} that lets administrators block certificates and override the configured quotas.
 * When a method returns, the change is durable and in effect on this gateway. Other gateways that share the
 * {@link ConsoleStore} apply the change shortly afterward.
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

    /**
     * Identifies a certificate by its holder and serial number, both of which the CA signs. Blocking by fingerprint
     * would be unsafe: a fingerprint includes the signature bytes, which the holder can alter without invalidating the
     * certificate.
     *
     * @param member the certificate's holder, such as {@code alpha/node/7} or {@code alpha/operator/ana}
     * @param serial the serial number in hex; colons and upper case, as printed by openssl, are accepted and normalized
     */
    record MemberCertificate(String member, String serial) {
        private static final Pattern MEMBER =
                Pattern.compile("[a-z0-9-]{1,63}/(node/[1-9][0-9]{0,9}|operator/[A-Za-z0-9._-]{1,255})");
        private static final Pattern SERIAL = Pattern.compile("-?[0-9a-fA-F][0-9a-fA-F:]{0,190}");
        private static final int HEX = 16;

        /**
         * @throws IllegalArgumentException if the member or serial number is malformed; the message gives the expected
         *     format
         */
        public MemberCertificate {
            if (!MEMBER.matcher(member).matches()) {
                throw new IllegalArgumentException(
                        "member: '" + member + "' (expected: a name like alpha/node/7 or alpha/operator/ana)");
            }
            if (!SERIAL.matcher(serial).matches()) {
                throw new IllegalArgumentException(
                        "serial number: '" + serial + "' (expected: hex digits, as printed by openssl x509 -serial)");
            }
            serial = new BigInteger(serial.replace(":", ""), HEX).toString(HEX);
        }

        public String namespace() {
            return member.substring(0, member.indexOf('/'));
        }

        /** Returns a description such as {@code certificate 1f2e of alpha/node/7}. */
        public String description() {
            return "certificate " + serial + " of " + member;
        }
    }

    /**
     * The stored record of a blocked certificate.
     *
     * @param by the name of the administrator who blocked the certificate
     * @param reason the reason that the administrator gave
     */
    record CertificateBlock(
            MemberCertificate certificate,
            String by,
            Instant at,
            @JsonProperty("because") String reason) {}

    /**
     * The stored record of a value that overrides a configured quota.
     *
     * @param quota the name of the setting
     * @param value the new value in configuration syntax
     * @param by the name of the administrator who changed the quota
     * @param reason the reason that the administrator gave
     */
    record QuotaChange(
            String namespace,
            String quota,
            String value,
            String by,
            Instant at,
            @JsonProperty("because") String reason) {}
}
