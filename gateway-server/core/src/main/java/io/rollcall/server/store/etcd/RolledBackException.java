package io.rollcall.server.store.etcd;

import java.io.IOException;

/** Thrown when etcd lacks changes that a gateway has seen. Such an etcd must not be used until it is adopted (D3). */
final class RolledBackException extends IOException {

    RolledBackException(String evidence) {
        super("etcd was rolled back (" + evidence + "); if etcd was restored intentionally, stop all gateways, run"
                + " 'rollcall-gateway adopt-restore' once, and start the gateways again");
    }
}
