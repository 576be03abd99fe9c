package io.rollcall.server.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.records.NamespaceDeletion;
import io.rollcall.records.NamespaceDeletion.Completion;
import io.rollcall.records.RecordStore.Kind;
import io.rollcall.records.StoredRecords;
import io.rollcall.server.store.RawRecord;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LostTenantsTest {
    private static final Instant NOW = Instant.parse("2026-01-02T00:00:00Z");
    private static final NamespaceDeletion STARTED = new NamespaceDeletion("shop", "ana", Instant.EPOCH, null);
    private static final RawRecord DELETED = stored(STARTED.with(new Completion(Instant.EPOCH, "registry", 4)));
    private static final RawRecord HIDDEN = stored(NamespaceDeletion.ofRestore("shop", NOW));

    private static RawRecord stored(NamespaceDeletion deletion) {
        return new RawRecord(Kind.NAMESPACE_DELETION.name(), "shop", StoredRecords.toJson(deletion));
    }

    private static RawRecord managed(String id) {
        return new RawRecord(Kind.MANAGED_NAMESPACE.name(), "shop", "{\"id\":\"" + id + "\"}");
    }

    @Test
    void i1_aNameThatWasDeletedOrCreatedAfterTheBackup_hasItsEventsHidden() {
        assertThat(LostTenants.hide(List.of(DELETED), List.of(), NOW)).containsExactly(HIDDEN);
        assertThat(LostTenants.hide(List.of(DELETED, managed("2")), List.of(DELETED), NOW))
                .containsExactly(HIDDEN);
    }

    @Test
    void anUnchangedTenant_andAnUnfinishedDeletion_areRestoredAsTheyWere() {
        List<RawRecord> same = List.of(DELETED, managed("2"));
        assertThat(LostTenants.hide(same, same, NOW)).isEqualTo(same);
        assertThat(LostTenants.hide(same, List.of(stored(STARTED)), NOW)).containsExactly(stored(STARTED));
    }

    @Test
    void theWarning_listsADeletionOnce_andNotTheRecordOfAnEarlierRestore() throws IOException {
        assertThat(UndoneRevocations.warning(Optional.of(List.of(DELETED)), List.of(managed("1"))))
                .containsOnlyOnce("shop was deleted");
        assertThat(UndoneRevocations.warning(Optional.of(List.of(HIDDEN)), List.of()))
                .doesNotContain("shop");
    }
}
