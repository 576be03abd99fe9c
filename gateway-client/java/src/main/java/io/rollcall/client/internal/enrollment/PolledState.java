package io.rollcall.client.internal.enrollment;

import io.rollcall.client.internal.credentials.ReloadingSupplier;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state of an enrolled directory, for a caller that polls it. Reading and validating the files is expensive, so an
 * intact directory is read again only after it has changed. Thread-safe.
 */
final class PolledState implements Supplier<EnrollmentState> {
    private final List<Path> files;
    private final Supplier<EnrollmentState> reader;
    private List<String> stamps = List.of();
    private @Nullable EnrollmentState state;

    PolledState(Path directory, Supplier<EnrollmentState> reader) {
        this.files = Stream.concat(Stream.of(".", EnrollmentDirectory.KEY), EnrollmentDirectory.LINKS.stream())
                .map(directory::resolve)
                .toList();
        this.reader = reader;
    }

    @Override
    public synchronized EnrollmentState get() {
        List<String> current = ReloadingSupplier.stampsOf(files);
        if (state == null || state.damage().isPresent() || !current.equals(stamps)) {
            state = reader.get();
            stamps = current;
        }
        return state;
    }
}
