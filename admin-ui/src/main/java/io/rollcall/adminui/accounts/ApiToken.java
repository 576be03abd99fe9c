package io.rollcall.adminui.accounts;

import io.rollcall.adminui.viewer.Access;
import java.time.Instant;

/**
 * An API token, which gives a program access to {@code /api/v1}. The token's secret is not stored. This record is
 * stored as JSON, so renaming a component changes the stored format.
 *
 * @param name the unique name that identifies the token in the audit log
 * @param createdBy the user who created the token
 * @param end the time at which the token expires
 */
public record ApiToken(String name, Access access, String createdBy, Instant createdAt, Instant end) {

    public boolean isExpired(Instant now) {
        return !now.isBefore(end);
    }
}
