package io.rollcall.client.internal.connection;

import java.util.function.BooleanSupplier;

/**
 * The source of a client's credentials, which {@link BackgroundCalls} may still need after the client was closed.
 *
 * @param exists returns false once the credentials have been deleted
 * @param stopRenewals stops the renewals of the certificate and the token
 */
public record CredentialSource(BooleanSupplier exists, Runnable stopRenewals) {
    /** The source of a plaintext client. Its fake gateway never returns after a test, so nothing waits for it. */
    public static final CredentialSource NONE = new CredentialSource(() -> false, () -> {});
}
