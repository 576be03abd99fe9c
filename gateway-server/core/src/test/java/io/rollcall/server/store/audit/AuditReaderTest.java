package io.rollcall.server.store.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.store.audit.AuditEvent.Category;
import io.rollcall.server.store.sqlite.AuditDatabase;
import io.rollcall.server.store.sqlite.Queries;
import java.io.IOException;
import java.sql.Connection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.sqlite.ProgressHandler;

/** Tests that the Events page's query does a bounded amount of work, counted in SQLite's instructions. */
class AuditReaderTest extends AuditTrailFixture {
    private long instructions(String... scopes) throws Exception {
        long[] count = new long[1];
        try (Connection connection = AuditDatabase.connectReadOnly(temp.resolve(AuditDatabase.FILE))) {
            ProgressHandler.setHandler(connection, 1, new ProgressHandler() {
                @Override
                protected int progress() {
                    count[0]++;
                    return 0;
                }
            });
            long any = Long.MAX_VALUE;
            Object[] parameters = {List.of(scopes), EnumSet.allOf(Category.class), 0, any, any, "", 10};
            assertThat(Queries.rows(connection, AuditReader.SELECT_LISTED, _ -> "", parameters))
                    .hasSize(10);
            Queries.number(connection, AuditReader.SELECT_OLDEST, parameters[0], parameters[1], 0);
        }
        return count[0];
    }

    private void write(String namespace, int records) throws IOException {
        log.write(namespace, Collections.nCopies(records, "x").toArray(String[]::new));
    }

    @Test
    void i1_theCostOfAQuery_dependsNeitherOnOtherTenantsNorOnTheSizeOfTheLog() throws Exception {
        write("alpha", 20);
        write("beta", 20);
        long alpha = instructions("alpha");
        long both = instructions("alpha", "beta");
        write("beta", 2_000);
        assertThat(instructions("alpha")).isEqualTo(alpha);
        write("alpha", 2_000);
        assertThat(instructions("alpha", "beta")).isLessThan(2 * both);
    }
}
