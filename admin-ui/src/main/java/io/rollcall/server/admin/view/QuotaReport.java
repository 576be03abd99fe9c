package io.rollcall.server.admin.view;

import java.util.OptionalLong;

/**
 * A quota and its usage.
 *
 * @param resource the limited resource, such as {@code live nodes}
 * @param setting the name of the setting that determines the limit
 * @param used the amount in use, or empty for a rate limit
 * @param limit the limit in effect
 * @param isBytes whether the amounts are in bytes
 */
public record QuotaReport(String resource, String setting, OptionalLong used, long limit, boolean isBytes) {

    private static final int NEARLY_FULL_PERCENT = 80;

    /** Returns the usage as a percentage of the limit, from 0 to 100. It is 0 for a rate limit. */
    public long percentUsed() {
        if (used.isEmpty()) {
            return 0;
        }
        return limit == 0 ? 100 : Math.min(100, used.getAsLong() * 100 / limit);
    }

    public boolean isNearlyFull() {
        return percentUsed() >= NEARLY_FULL_PERCENT;
    }
}
