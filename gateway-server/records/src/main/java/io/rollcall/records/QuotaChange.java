package io.rollcall.records;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Instant;

/**
 * The stored record of a value that overrides a configured quota.
 *
 * @param quota the name of the setting
 * @param value the new value in configuration syntax
 * @param by the name of the administrator who changed the quota
 * @param reason the reason that the administrator gave
 */
public record QuotaChange(
        String namespace,
        String quota,
        String value,
        String by,
        Instant at,
        @JsonProperty("because") String reason) {}
