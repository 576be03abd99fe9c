package io.rollcall.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Compares the library's public API with the checked-in {@code public-api.txt}, so that no API change goes unnoticed.
 * If a change is intended, replace the checked-in file with {@code target/public-api.txt}, and describe the migration
 * in CHANGELOG.md.
 */
class PublicApiTest {
    private static final Path EXPECTED = Path.of("src/test/resources/public-api.txt");
    private static final Path ACTUAL = Path.of("target/public-api.txt");

    @Test
    void thePublicApi_matchesTheGoldenFile() throws IOException {
        List<String> actual = new ClassFileImporter()
                .withImportOption(new ImportOption.DoNotIncludeTests()).importPackages("io.rollcall.client").stream()
                        .filter(type -> !type.getPackageName().contains(".internal"))
                        .filter(PublicApiTest::isExported)
                        .sorted(Comparator.comparing(JavaClass::getName))
                        .flatMap(PublicApiTest::describe)
                        .toList();
        Files.write(ACTUAL, actual);
        assertThat(actual)
                .as("copy %s over %s if the API change is intended", ACTUAL, EXPECTED)
                .isEqualTo(Files.readAllLines(EXPECTED));
    }

    private static boolean isExported(JavaClass type) {
        return isExported(type.getModifiers())
                && type.getEnclosingClass().map(PublicApiTest::isExported).orElse(true);
    }

    private static boolean isExported(Set<JavaModifier> modifiers) {
        return modifiers.contains(JavaModifier.PUBLIC) || modifiers.contains(JavaModifier.PROTECTED);
    }

    private static Stream<String> describe(JavaClass type) {
        List<String> lines = new ArrayList<>();
        lines.add(formatModifiers(type.getModifiers())
                + type.getName()
                + type.getRawSuperclass()
                        .map(supertype -> " extends " + supertype.getName())
                        .orElse("")
                + type.getRawInterfaces().stream()
                        .map(JavaClass::getName)
                        .sorted()
                        .map(supertype -> " implements " + supertype)
                        .collect(Collectors.joining()));
        Stream<String> fields = type.getFields().stream()
                .filter(field -> isExported(field.getModifiers()))
                .map(field -> formatModifiers(field.getModifiers())
                        + field.getRawType().getName() + " " + field.getName());
        Stream<String> codeUnits = type.getCodeUnits().stream()
                .filter(unit -> isExported(unit.getModifiers())
                        && !unit.getModifiers().contains(JavaModifier.SYNTHETIC)
                        && !unit.getModifiers().contains(JavaModifier.BRIDGE))
                .map(PublicApiTest::describe);
        Stream.concat(fields, codeUnits).sorted().map(line -> "    " + line).forEach(lines::add);
        return lines.stream();
    }

    private static String describe(JavaCodeUnit unit) {
        return formatModifiers(unit.getModifiers()) + unit.getRawReturnType().getName() + " " + unit.getName()
                + unit.getRawParameterTypes().stream()
                        .map(JavaClass::getName)
                        .collect(Collectors.joining(", ", "(", ")"));
    }

    private static String formatModifiers(Set<JavaModifier> modifiers) {
        return modifiers.stream()
                .filter(modifier -> modifier != JavaModifier.SYNTHETIC)
                .map(modifier -> modifier.name().toLowerCase(Locale.ROOT) + " ")
                .sorted()
                .collect(Collectors.joining());
    }
}
