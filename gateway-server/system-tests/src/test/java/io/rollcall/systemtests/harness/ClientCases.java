package io.rollcall.systemtests.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Reads {@code client-cases.txt}, whose tables the Python client's tests run too. */
public final class ClientCases {
    private ClientCases() {}

    public static Stream<Object[]> rows(String section) throws IOException {
        return Files.readAllLines(Path.of("../../gateway-client/client-cases.txt")).stream()
                .dropWhile(line -> !line.equals("[" + section + "]"))
                .skip(1)
                .filter(line -> !line.startsWith("#"))
                .takeWhile(line -> !line.isBlank())
                .map(line -> line.split(" *\\| *", -1));
    }
}
