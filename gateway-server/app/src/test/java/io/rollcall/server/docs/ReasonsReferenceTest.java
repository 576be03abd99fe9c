package io.rollcall.server.docs;

import static io.rollcall.server.testing.GeneratedDocs.header;
import static io.rollcall.server.testing.GeneratedDocs.row;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.access.cert.HandshakeFailure;
import io.rollcall.server.admin.ConsoleAudit.RefusalReason;
import io.rollcall.server.base.alarm.Alarm.AlarmType;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.testing.Checkout;
import io.rollcall.server.testing.GeneratedDocs;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Verifies that the documentation tables of error reasons, handshake failures and alarms are up to date. The tables are
 * generated from the Javadoc of the corresponding enum constants.
 */
@Tag("lint")
class ReasonsReferenceTest {
    private static final String CORE = "gateway-server/core";

    @Test
    void errorReasons_areDocumented() throws IOException {
        StringBuilder table = new StringBuilder(header("Reason", "Status code", "Meaning"));
        for (Refusal reason : Refusal.values()) {
            table.append(row("`" + reason + "`", "`" + reason.code() + "`", javadoc(CORE, reason)));
        }
        GeneratedDocs.check("docs/reference/errors.md", "reasons", table.toString());
    }

    @Test
    void handshakeFailures_areDocumented() throws IOException {
        StringBuilder table = new StringBuilder(header("Reason", "Meaning"));
        for (HandshakeFailure.Reason reason : HandshakeFailure.Reason.values()) {
            table.append(row("`" + reason.label() + "`", javadoc(CORE, reason)));
        }
        GeneratedDocs.check("docs/reference/errors.md", "handshake failures", table.toString());
    }

    @Test
    void consoleRefusals_areDocumented() throws IOException {
        StringBuilder table = new StringBuilder(header("Reason", "Meaning"));
        for (RefusalReason reason : RefusalReason.values()) {
            table.append(row("`" + reason + "`", javadoc("admin-ui", reason)));
        }
        GeneratedDocs.check("docs/reference/errors.md", "console refusals", table.toString());
    }

    @Test
    void alarmTypes_areDocumented() throws IOException {
        StringBuilder table = new StringBuilder(header("Type", "Problem and remedy"));
        for (AlarmType type : AlarmType.values()) {
            table.append(row("`" + type.name().toLowerCase(Locale.ROOT) + "`", javadoc(CORE, type)));
        }
        GeneratedDocs.check("docs/reference/metrics.md", "alarms", table.toString());
    }

    /** Returns the first paragraph of the constant's Javadoc as one line of Markdown. */
    private static String javadoc(String module, Enum<?> constant) throws IOException {
        String file = constant.getDeclaringClass().getNestHost().getName().replace('.', '/') + ".java";
        String source = Files.readString(Checkout.path(module + "/src/main/java/" + file));
        Matcher declaration =
                Pattern.compile("\\*/\\s+" + constant.name() + "\\b").matcher(source);
        assertThat(declaration.find()).as("%s has Javadoc", constant).isTrue();
        int start = source.lastIndexOf("/**", declaration.start()) + "/**".length();
        return source.substring(start, declaration.start())
                .replaceAll("\\s*\n\\s*\\*?\\s*", " ")
                .replaceFirst("\\* <p>.*", "")
                .replaceAll("\\{@code ([^}]*)}", "`$1`")
                .strip();
    }
}
