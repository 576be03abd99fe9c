package io.rollcall.server.store.etcd;

import java.io.IOException;

/**
 * Thrown when etcd lacks changes that a gateway has seen. Gateways must not use such an etcd until an operator has run
 * {@code rollcall-gateway adopt-restore} (D3).
 */
final class RolledBackException extends IOException {

    RolledBackException(String evidence) {
        super("etcd was rolled back (" + evidence + "); if etcd was restored intentionally, stop all gateways, run"
                + " 'rollcall-gateway adopt-restore' once, and start the gateways again");
    }
}
