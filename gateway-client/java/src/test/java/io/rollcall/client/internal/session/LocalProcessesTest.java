package io.rollcall.client.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code HiddenProcessesIT} tests the lookup itself, with a real mount. */
class LocalProcessesTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /proc      | rw                           | false
            /proc      | rw,hidepid=0                 | false
            /proc      | rw,hidepid=off,subset=pid    | false
            /proc      | rw,hidepid=1                 | true
            /proc      | rw,hidepid=2                 | true
            /proc      | rw,gid=4,hidepid=invisible   | true
            /proc      | rw,hidepid=ptraceable,gid=4  | true
            /jail/proc | rw,hidepid=2                 | false
            """)
    void b4_hidepid_isRecognizedInEveryForm(String mountPoint, String options, boolean isHiding) {
        List<String> mountinfo = List.of(
                "54 52 0:24 / /proc rw,relatime - proc proc rw",
                "72 54 0:44 / " + mountPoint + " rw,relatime shared:5 - proc proc " + options);

        assertThat(LocalProcesses.hasHidepid(mountinfo)).isEqualTo(isHiding);
    }
}
