package io.rollcall.server.admin.enrollment;

import java.util.List;

/**
 * One page of the identities that match a query.
 *
 * @param query the query, with its page number clamped to the last page
 * @param total the number of identities in the namespace
 * @param outdated the number of identities in the namespace that lack the current addresses or CAs
 * @param found the number of matching identities
 */
public record IdentitySelection(EnrollmentQuery query, int total, long outdated, int found, List<IdentityRow> rows) {
    private static final int PAGE_SIZE = 50;

    static IdentitySelection of(List<IdentityRow> all, EnrollmentQuery query) {
        List<IdentityRow> found = all.stream().filter(query::matches).toList();
        int page = Math.min(query.page(), Math.max(1, (found.size() + PAGE_SIZE - 1) / PAGE_SIZE));
        return new IdentitySelection(
                query.onPage(page),
                all.size(),
                all.stream().filter(IdentityRow::isOutdated).count(),
                found.size(),
                found.stream().skip((page - 1L) * PAGE_SIZE).limit(PAGE_SIZE).toList());
    }

    /** Returns the number of matching identities on earlier pages. */
    public int offset() {
        return (query.page() - 1) * PAGE_SIZE;
    }

    public boolean hasNextPage() {
        return offset() + rows.size() < found;
    }
}
