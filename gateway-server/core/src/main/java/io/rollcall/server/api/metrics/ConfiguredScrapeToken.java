package io.rollcall.server.api.metrics;

import io.rollcall.server.base.alarm.Alarm.AlarmType;
import io.rollcall.server.base.alarm.Alarm.Subject;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.reload.FileWatch;
import io.rollcall.server.base.reload.ReloadReports;
import io.rollcall.server.base.reload.WatchedFiles;
import io.rollcall.server.base.reload.WatchedFiles.AlarmText;
import io.rollcall.server.base.reload.WatchedFiles.Outcome;
import io.rollcall.server.base.system.SmallFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The token in the file that the {@code metrics-token-file} setting names. The gateway never writes to that file. */
public final class ConfiguredScrapeToken {
    private static final Logger log = LoggerFactory.getLogger(ConfiguredScrapeToken.class);
    private static final int MIN_LENGTH = 32;
    private static final int MAX_LENGTH = 1024;

    /** The syntax of a bearer token (RFC 6750 §2.1). */
    private static final Pattern SYNTAX = Pattern.compile("[A-Za-z0-9._~+/-]+=*");

    private static final AlarmText RELOAD_FAILED =
            new AlarmText("the new metrics token cannot be used", "the previous token remains valid");

    private final Path file;
    private final WatchedFiles files;
    private volatile String token;

    /** @throws IOException if the file cannot be used; the message names the file and gives a remedy */
    public ConfiguredScrapeToken(Path file, ReloadReports reports) throws IOException {
        this.file = file;
        // Start watching the file before it is read, so that a change in between is not missed.
        FileWatch watch = FileWatch.loaded(List.of(file));
        token = read(file);
        files = new WatchedFiles(
                watch, reports, Subject.of(AlarmType.METRICS_TOKEN), () -> RELOAD_FAILED, this::reload);
    }

    /** Reads and validates a token. */
    public static String read(Path file) throws IOException {
        String token = SmallFile.secret(Setting.METRICS_TOKEN_FILE.name(), file);
        if (token.length() < MIN_LENGTH
                || token.length() > MAX_LENGTH
                || !SYNTAX.matcher(token).matches()) {
            throw new IOException(Setting.METRICS_TOKEN_FILE + ": " + file
                    + " does not contain a usable token (expected: "
                    + MIN_LENGTH + " to " + MAX_LENGTH + " letters, digits or characters of -._~+/); generate one"
                    + " with 'openssl rand -hex 32'");
        }
        return token;
    }

    private Outcome reload() throws IOException {
        String loaded = read(file);
        if (loaded.equals(token)) {
            return Outcome.UNCHANGED;
        }
        token = loaded;
        log.info("/metrics now requires the token in {}", file);
        return Outcome.APPLIED;
    }

    /** Returns a {@code ScrapeToken} that always uses the value that was most recently loaded from the file. */
    public ScrapeToken scrapeToken() {
        return new ScrapeToken(() -> token);
    }

    public WatchedFiles files() {
        return files;
    }
}
