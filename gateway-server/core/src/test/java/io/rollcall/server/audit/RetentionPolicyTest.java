package io.rollcall.server.audit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Tests which audit files are deleted when the disk budget is exceeded. The largest archive loses files first. Each
 * archive gets an equal share of the budget, and an archive within its share loses no files.
 */
class RetentionPolicyTest {

    @Test
    void belowTheLimit_nothingIsDeleted() {
        RetentionPolicy policy = new RetentionPolicy(Map.of("alpha", List.of(80L), "beta", List.of(5L)), 100, 100);
        assertThat(policy.toDelete()).isEmpty();
        assertThat(policy.overShare()).isEmpty();
    }

    @Test
    void unusedShares_mayBeBorrowed_butAreReportedNearTheLimit() {
        RetentionPolicy policy = new RetentionPolicy(Map.of("alpha", List.of(40L, 46L), "beta", List.of(5L)), 100, 100);
        assertThat(policy.toDelete()).isEmpty();
        assertThat(policy.overShare()).containsExactly("alpha");
    }

    @Test
    void theLargestArchive_losesOnlyAsManyOldFilesAsNecessary() {
        RetentionPolicy policy =
                new RetentionPolicy(Map.of("alpha", List.of(20L, 30L, 40L), "beta", List.of(25L)), 100, 100);
        assertThat(policy.toDelete()).isEqualTo(Map.of("alpha", 1));
    }

    @Test
    void twoOversizedArchives_bothLoseFiles_andAThirdLosesNone() {
        RetentionPolicy policy = new RetentionPolicy(
                Map.of(
                        "alpha", List.of(30L, 30L, 30L),
                        "beta", List.of(30L, 30L, 30L),
                        "gamma", List.of(10L, 20L)),
                90,
                90);
        assertThat(policy.toDelete()).isEqualTo(Map.of("alpha", 2, "beta", 2));
        assertThat(policy.share()).isEqualTo(30);
    }

    @Test
    void anArchivingBacklog_doesNotAffectArchivesWithinTheirShare() {
        RetentionPolicy policy =
                new RetentionPolicy(Map.of("alpha", List.of(30L, 40L), "beta", List.of(20L, 20L)), 100, 25);
        assertThat(policy.toDelete()).isEqualTo(Map.of("alpha", 1));
    }
}
