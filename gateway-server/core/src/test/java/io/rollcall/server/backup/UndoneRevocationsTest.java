package io.rollcall.server.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.store.RawRecord;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Changes the records of a managed namespace after a backup, by replacing a part of their text. */
class UndoneRevocationsTest {
    private static final String BACKUP = """
            MANAGED_NAMESPACE alpha {'id':'k3','authorities':[{'generation':1},{'generation':2}]}
            ENROLLED_IDENTITY alpha/k3/node/1 {'namespace':{'name':'alpha','id':'k3'},'key':'a','authority':1}
            ENROLLED_IDENTITY alpha/k3/node/2 {'namespace':{'name':'alpha','id':'k3'},'key':'b','revocation':{}}
            JOIN_TOKEN alpha/k3/t {'namespace':{'name':'alpha','id':'k3'},'uses':0}
            """;

    private static List<RawRecord> records(String text) {
        return text.lines()
                .map(line -> line.replace('\'', '"').split(" ", 3))
                .map(parts -> new RawRecord(parts[0], parts[1], parts[2]))
                .toList();
    }

    private static List<String> undone(String before, String after) throws IOException {
        assertThat(BACKUP).contains(before);
        return UndoneRevocations.warning(Optional.of(records(BACKUP.replace(before, after))), records(BACKUP))
                .lines()
                .filter(line -> line.startsWith("  "))
                .map(String::strip)
                .toList();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            k3             | m7                       | namespace alpha was deleted
            'generation':2 | 'generation':3           | the CA of alpha was rotated
            'key':'a'      | 'key':'c'                | alpha/node/1 was revoked or forgotten, or got another key
            'authority':1  | 'revocation':{}          | alpha/node/1 was revoked or forgotten, or got another key
            node/1         | node/3                   | alpha/node/1 was revoked or forgotten, or got another key
            'uses':0       | 'uses':1                 | join token alpha/t was used or revoked
            'uses':0       | 'uses':0,'revocation':{} | join token alpha/t was used or revoked
            """)
    void aChangeThatEndedAnAccess_isListed(String before, String after, String line) throws IOException {
        assertThat(undone(before, after)).containsExactly(line);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            {'generation':1}, | ""
            'authority':1     | 'authority':2
            node/2            | node/3
            alpha/k3/t        | alpha/k3/u
            """)
    void aRenewal_orTheRemovalOfAnUnusableRecord_isNotListed(String before, String after) throws IOException {
        assertThat(undone(before, after)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"MANAGED_NAMESPACE alpha {", "JOIN_TOKEN alpha/k3/t {"})
    void aDamagedRecord_doesNotPreventTheWarning(String start) throws IOException {
        assertThat(undone(start, start + "{")).hasSize(1);
    }
}
