package io.rollcall.server.registry;

import java.io.IOException;

/**
 * Thrown when a commit had no effect because this gateway no longer owns one of its namespaces. This can happen during
 * any handover between gateways, and does not mean that the store has failed.
 */
public final class OwnershipLostException extends IOException {

    public OwnershipLostException(String message) {
        super(message);
    }
}
