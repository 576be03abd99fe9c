package io.rollcall.server.access.auth;

import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.CallIdentity;
import io.rollcall.text.Printable;
import java.time.Instant;

/**
 * The most recent reason for which the gateway refused a node or a join token. The gateway keeps it so that it can show
 * users why a node is not working.
 *
 * @param cause a {@link Refusal}, or the reason for a failed handshake or a refused enrollment
 * @param address the caller's address, or empty if the address must be hidden from the namespace's users
 * @param serial the serial number of the caller's certificate in hex, or empty if it is unknown
 * @param key the fingerprint of the caller's key if that key was refused, and otherwise empty
 */
public record LastRefusal(
        Stage stage,
        Enum<?> cause,
        String message,
        Evidence evidence,
        String address,
        String serial,
        String key,
        Instant at) {
    private static final int MAX_MESSAGE_LENGTH = 500;

    /** The stages at which the gateway can refuse a node, in the order in which a node passes them. */
    public enum Stage {
        ENROLLMENT,
        CERTIFICATE,
        TOKEN,
        REGISTRATION;

        boolean checksCredentials() {
            return this == CERTIFICATE || this == TOKEN;
        }
    }

    /**
     * How certain it is that the refused caller really was the node. The constants are ordered from strongest to
     * weakest.
     */
    public enum Evidence {
        /** The caller has proved that it has the node's key or the join token's secret. */
        VERIFIED,
        /**
         * A CA of the namespace has signed the certificate, but the caller has not proved that it has the private key.
         * Anyone with a copy of the certificate could be the caller.
         */
        SIGNED,
        /** The certificate names the node, but anyone can create such a certificate. */
        CLAIMED
    }

    public LastRefusal {
        message = Printable.line(message, MAX_MESSAGE_LENGTH);
    }

    /** Creates the record for a refused call, whose caller had already completed its TLS handshake. */
    public static LastRefusal of(CallIdentity caller, RefusedException refused, Instant at) {
        RefusedException.Diagnosis specific = refused.diagnosis()
                .orElseGet(
                        () -> new RefusedException.Diagnosis(refused.refusal(), String.valueOf(refused.getMessage())));
        Enum<?> cause = specific.cause();
        return new LastRefusal(
                stageOf(cause), cause, specific.detail(), Evidence.VERIFIED, caller.address(), caller.serial(), "", at);
    }

    /**
     * Returns the stage (certificate, token or registration) at which the gateway refuses a node for the given cause.
     * The cause must come from a TLS handshake or a gRPC call, and not from an enrollment.
     */
    public static Stage stageOf(Enum<?> cause) {
        if (!(cause instanceof Refusal refusal)) {
            return Stage.CERTIFICATE;
        }
        boolean isAboutToken = refusal.code() == Refusal.Code.UNAUTHENTICATED || refusal == Refusal.KEYS_UNAVAILABLE;
        return isAboutToken ? Stage.TOKEN : Stage.REGISTRATION;
    }

    public boolean isVerified() {
        return evidence == Evidence.VERIFIED;
    }

    /**
     * Returns whether the node is locked out: the caller is known to be the node, and its certificate or token was
     * refused.
     */
    public boolean isLockout() {
        return isVerified() && stage.checksCredentials();
    }
}
