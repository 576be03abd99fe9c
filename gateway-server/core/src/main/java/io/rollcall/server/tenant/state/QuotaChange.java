package io.rollcall.server.tenant.state;

import java.time.Instant;
import java.util.Objects;

/**
 * The stored record of a value that overrides a configured quota.
 *
 * @param quota the name of the setting
 * @param value the new value in configuration syntax
 * @param by the name of the administrator who changed the quota
 * @param reason the reason that the administrator gave
 */
public record QuotaChange(String namespace, String quota, String value, String by, Instant at, String reason) {
    /** Refuses a damaged record here, before it can break the listing of another namespace. */
    public QuotaChange {
        Objects.requireNonNull(namespace);
        Objects.requireNonNull(value);
    }
}
