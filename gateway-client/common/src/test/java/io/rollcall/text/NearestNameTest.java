package io.rollcall.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NearestNameTest {
    private static final List<String> NAMES = List.of("run", "node", "status", "namespace", "key-file", "keep");

    @ParameterizedTest
    @CsvSource({
        "nodes, node",
        "ndoe, node",
        "stauts, status",
        "stat, status",
        "namspace, namespace",
        "key, key-file",
        "foo,",
        "frobnicate,",
        "'',"
    })
    void onlyASimilarName_isSuggested(String input, String expected) {
        assertThat(NearestName.hint(input, NAMES))
                .isEqualTo(expected == null ? "" : "; did you mean '" + expected + "'?");
    }
}
