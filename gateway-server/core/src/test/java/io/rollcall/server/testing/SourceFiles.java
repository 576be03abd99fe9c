package io.rollcall.server.testing;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the handwritten text files of the checkout. This class does not use Git, so that it also works in a source
 * archive.
 */
public final class SourceFiles {
    /**
     * Matches the directories that are not scanned: hidden directories, build output, directories that
     * {@code scripts/run} creates, and test data.
     */
    private static final Pattern SKIPPED_DIRECTORY = Pattern.compile(
            "(.*/)?(\\.(?!ci$|github$)[^/]+|target|build|node_modules|__pycache__|[^/]+\\.egg-info|src/test/resources)"
                    + "|data|dev-certs|V");

    private static final Pattern TEXT_FILE = Pattern.compile(
            "scripts/.*|.*/(bin|recipes|control)/.*|.*\\.(java|jte|proto|py|go|js|css|sh|md|xml|toml|ya?ml|options|service|txt|tpl)");

    private SourceFiles() {}

    /** @param name the file's path, relative to the root of the checkout */
    public record SourceFile(String name, String text) {
        public Path path() {
            return Checkout.path(name);
        }
    }

    public static List<SourceFile> all() throws IOException {
        List<SourceFile> files = new ArrayList<>();
        collect(Checkout.path(""), files);
        return files;
    }

    private static void collect(Path directory, List<SourceFile> files) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            for (Path entry : entries.sorted().toList()) {
                String name = Checkout.path("").relativize(entry).toString();
                if (Files.isDirectory(entry)) {
                    if (!SKIPPED_DIRECTORY.matcher(name).matches()) {
                        collect(entry, files);
                    }
                } else if (TEXT_FILE.matcher(name).matches()) {
                    files.add(new SourceFile(name, new String(Files.readAllBytes(entry), StandardCharsets.UTF_8)));
                }
            }
        }
    }
}
