package io.rollcall.server.audit;

import io.rollcall.server.auth.identity.CallIdentity;

/** Adds the caller's identity, address, certificate serial number and token ID to an audit event. */
final class CallIdentityFields {
    private CallIdentityFields() {}

    static AuditEvent add(AuditEvent event, CallIdentity identity) {
        return event.with("caller", identity.id())
                .with("from", identity.address())
                .with("serial", identity.serial())
                .with("token", identity.tokenId());
    }
}
