package io.rollcall.cli.namespace;

import io.rollcall.admin.NamespaceTypes.NamespaceChange;
import io.rollcall.cli.output.ExitCode;
import io.rollcall.cli.output.Json;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.ToIntBiFunction;

/**
 * Decides when {@code rollcall namespace apply --watch} sends a namespace's changed definition to the gateway. The
 * definition is sent only after two consecutive polls have read the same content, so that a half-written file, or a mix
 * of old and new files, is skipped. Not thread-safe.
 */
final class TrustWatch {
    static final Duration POLL_PERIOD = Duration.ofSeconds(1);
    private static final int POLLS_AFTER_OUTAGE = 5;

    /**
     * The number of polls to wait before a namespace that the gateway has refused is sent again. The wait is long
     * because a refusal is rarely temporary, and each attempt counts against the API token's rate limit.
     */
    private static final int POLLS_AFTER_REFUSAL = 60;

    /**
     * The content that was last read for one namespace.
     *
     * @param duePoll the number of the poll at which to send it, or {@link Long#MAX_VALUE} once it has been applied
     */
    private record Version(UUID digest, long duePoll) {}

    private final ToIntBiFunction<String, NamespaceChange> sender;
    private final Consumer<String> onReadError;
    private final Map<String, Version> versions = new HashMap<>();
    private final Set<String> reportedErrors = new HashSet<>();
    private long polls;

    /**
     * Creates a watch that has not read any definition yet.
     *
     * @param sender sends a namespace's name and definition to the gateway, and returns an {@link ExitCode}
     * @param onReadError receives a message if a file cannot be read or is invalid. The message is not repeated while
     *     later polls find the same error.
     */
    TrustWatch(ToIntBiFunction<String, NamespaceChange> sender, Consumer<String> onReadError) {
        this.sender = sender;
        this.onReadError = onReadError;
    }

    void poll(Path path) {
        polls++;
        Set<String> errors = new HashSet<>();
        try {
            NamespaceFile file = NamespaceFile.read(path);
            versions.keySet().retainAll(file.sections().keySet());
            file.forEachRequest(this::sendIfDue, errors::add);
        } catch (IllegalArgumentException e) {
            errors.add(String.valueOf(e.getMessage()));
        }
        reportedErrors.retainAll(errors);
        errors.stream().filter(reportedErrors::add).forEach(onReadError);
    }

    private void sendIfDue(String name, NamespaceChange request) {
        UUID digest = UUID.nameUUIDFromBytes(Json.line(request).getBytes(StandardCharsets.UTF_8));
        Version known = versions.get(name);
        if (known == null || !known.digest().equals(digest)) {
            versions.put(name, new Version(digest, polls + 1));
        } else if (polls >= known.duePoll()) {
            long duePoll = switch (sender.applyAsInt(name, request)) {
                case ExitCode.OK -> Long.MAX_VALUE;
                case ExitCode.UNREACHABLE, ExitCode.CREDENTIALS -> polls + POLLS_AFTER_OUTAGE;
                default -> polls + POLLS_AFTER_REFUSAL;
            };
            versions.put(name, new Version(digest, duePoll));
        }
    }
}
