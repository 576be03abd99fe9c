package io.rollcall.server.testing;

import com.google.common.collect.Iterables;
import com.google.common.collect.Sets;
import io.rollcall.server.base.config.NamespaceSettings;
import io.rollcall.server.store.StorageFormat;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JsonNode;

/** Reads the literal samples of stored data, and finds the parts of a format that they do not cover. */
public final class StoredFixtures {
    public static final Path ROOT = Checkout.path("gateway-server/core/src/test/resources/stored");

    private final Set<String> declared = new TreeSet<>();
    private final Set<String> covered = new HashSet<>();

    private StoredFixtures() {}

    /**
     * Returns the directory of each {@link StorageFormat}, oldest first. Its name has the numbers for SQLite, etcd and
     * backups.
     */
    public static List<String> formats() {
        return IntStream.rangeClosed(0, StorageFormat.SQLITE.newest() - StorageFormat.SQLITE.oldest())
                .mapToObj(raised -> Arrays.stream(StorageFormat.values())
                        .map(format -> Integer.toString(format.oldest() + raised))
                        .collect(Collectors.joining("-")))
                .toList();
    }

    public static String newest() {
        return Iterables.getLast(formats());
    }

    /** Returns the lines of a fixture of the newest format, without its comments. */
    public static List<String> lines(String file) {
        return lines(newest(), file);
    }

    public static List<String> lines(String directory, String file) {
        try {
            return Files.readAllLines(ROOT.resolve(directory).resolve(file)).stream()
                    .filter(line -> !line.startsWith("#") && !line.startsWith("--"))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the JSON pointers of the values in {@code before} that are missing or different in {@code after}. */
    public static List<String> lost(JsonNode before, JsonNode after) {
        return leaves(before, "")
                .filter(pointer -> !before.at(pointer).equals(after.at(pointer)))
                .toList();
    }

    private static Stream<String> leaves(JsonNode node, String pointer) {
        if (node.isEmpty()) {
            return Stream.of(pointer);
        }
        return node.isArray()
                ? IntStream.range(0, node.size()).boxed().flatMap(i -> leaves(node.get(i), pointer + "/" + i))
                : node.propertyStream()
                        .flatMap(field -> leaves(
                                field.getValue(),
                                JsonPointer.compile(pointer)
                                        .appendProperty(field.getKey())
                                        .toString()));
    }

    /**
     * Returns the enum constants that none of the values contains, and the record components that are null, empty, zero
     * or false in all of them. A writer may omit such a component, so a fixture does not pin its name.
     */
    public static Set<String> uncovered(Collection<?> values) throws ReflectiveOperationException {
        StoredFixtures coverage = new StoredFixtures();
        coverage.visit(values);
        return Sets.difference(coverage.declared, coverage.covered);
    }

    /** Returns whether the value differs from its type's default. */
    private boolean visit(@Nullable Object value) throws ReflectiveOperationException {
        if (value instanceof NamespaceSettings settings) {
            // The keys are not fields. RecordFixturesTest compares them with the table of keys.
            return visit(settings.values().values());
        } else if (value instanceof Map<?, ?> map) {
            return visit(map.keySet()) && visit(map.values());
        } else if (value instanceof Collection<?> elements) {
            for (Object element : elements) {
                visit(element);
            }
            return !elements.isEmpty();
        } else if (value instanceof Enum<?> constant) {
            String prefix = constant.getDeclaringClass().getName() + ".";
            for (Enum<?> other : constant.getDeclaringClass().getEnumConstants()) {
                declared.add(prefix + other.name());
            }
            covered.add(prefix + constant.name());
        } else if (value instanceof Record) {
            for (RecordComponent component : value.getClass().getRecordComponents()) {
                String name = value.getClass().getName() + "." + component.getName();
                declared.add(name);
                Method accessor = component.getAccessor();
                accessor.setAccessible(true);
                if (visit(accessor.invoke(value))) {
                    covered.add(name);
                }
            }
        } else if (value != null && !value.getClass().getName().startsWith("java.")) {
            throw new AssertionError("cannot list the stored fields of " + value.getClass() + "; make it a record");
        }
        return value != null && !List.<Object>of("", 0, 0L, false).contains(value);
    }
}
