package io.rollcall.server.store.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.server.store.records.RecordStore.Kind;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AddedFieldTest {
    record Grant(
            String user,
            int uses,
            @Nullable String revocation,
            @AddedField @Nullable String note) {}

    private static Grant read(String json) throws IOException {
        return StoredRecords.fromJson(Kind.ACCOUNT, json.replace('\'', '"'), Grant.class);
    }

    @Test
    void d4_anAddedField_isNullInAnOlderRecord() throws IOException {
        assertThat(read("{'user':'anna','uses':1,'revocation':'stolen'}"))
                .isEqualTo(new Grant("anna", 1, "stolen", null));
        assertThat(read("{'user':'anna','uses':1,'revocation':null,'note':'x'}"))
                .isEqualTo(new Grant("anna", 1, null, "x"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'user':'anna','uses':1,'note':null}",
                "{'user':'anna','revocation':null,'note':null}",
                "{'uses':1,'revocation':null,'note':null}"
            })
    void d3_anyOtherMissingField_isDamage(String json) {
        assertThatThrownBy(() -> read(json)).hasMessageContaining("is damaged");
    }
}
