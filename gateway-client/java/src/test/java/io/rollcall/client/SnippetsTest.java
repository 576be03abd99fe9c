package io.rollcall.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.StringWriter;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the examples in the Javadoc and the client guide compile, and that the guide's example test passes. */
@Tag("lint")
class SnippetsTest {
    private static final Pattern IN_JAVADOC = Pattern.compile("<pre>\\{@code\n(.*?)\n \\* }</pre>", Pattern.DOTALL);
    private static final Path GUIDE = Path.of("../../docs/guides/clients.md");
    private static final Pattern JAVA_BLOCK = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);
    private static final Pattern TEST_BLOCK =
            Pattern.compile("```java\n((?:(?!```).)*?class (\\w+Test) .*?)```", Pattern.DOTALL);

    @TempDir
    private Path dir;

    private void compile(List<Path> sources) {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        StringWriter compilerOutput = new StringWriter();
        boolean compiled = compiler.getTask(
                        compilerOutput,
                        null,
                        null,
                        List.of("-proc:none", "-cp", System.getProperty("java.class.path"), "-d", dir.toString()),
                        null,
                        compiler.getStandardFileManager(null, null, null).getJavaFileObjectsFromPaths(sources))
                .call();
        assertThat(compiled).as("%s", compilerOutput).isTrue();
    }

    /**
     * Writes a source file that wraps the statements in a method. The class has the fields {@code client},
     * {@code session} and {@code member}, so that a snippet can use them without declaring them.
     */
    private Path wrapInClass(String name, String statements) throws IOException {
        return Files.writeString(dir.resolve(name + ".java"), """
                import io.rollcall.client.*;
                import io.rollcall.client.legacy.*;
                import io.rollcall.client.testing.*;
                import java.nio.file.*;
                import java.time.*;
                import java.util.*;
                import javax.net.ssl.*;

                class %s {
                    GatewayClient client;
                    NodeSession session;
                    ClusterMember member;

                    void run() throws Exception {
                %s
                    }
                }
                """.formatted(name, statements));
    }

    @Test
    void javadocExamples_compile() throws IOException {
        List<Path> sources = new ArrayList<>();
        try (Stream<Path> files = Files.walk(Path.of("src/main/java"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Matcher snippet = IN_JAVADOC.matcher(Files.readString(file));
                while (snippet.find()) {
                    String body = snippet.group(1).replaceAll("(?m)^ \\* ?", "");
                    sources.add(wrapInClass("Snippet" + sources.size(), body));
                }
            }
        }
        assertThat(sources).hasSizeGreaterThanOrEqualTo(6);
        compile(sources);
    }

    @Test
    void guideExamples_compile() throws IOException {
        List<Path> sources = new ArrayList<>();
        Matcher block = JAVA_BLOCK.matcher(Files.readString(GUIDE));
        while (block.find()) {
            if (!TEST_BLOCK.matcher(block.group()).matches()) {
                sources.add(wrapInClass("Snippet" + sources.size(), block.group(1)));
            }
        }
        assertThat(sources).isNotEmpty();
        compile(sources);
    }

    @Test
    void guideTestExample_passes() throws Exception {
        Matcher snippet = TEST_BLOCK.matcher(Files.readString(GUIDE));
        assertThat(snippet.find()).as("a test in docs/guides/clients.md").isTrue();
        compile(List.of(Files.writeString(dir.resolve(snippet.group(2) + ".java"), snippet.group(1))));
        try (URLClassLoader loader = new URLClassLoader(new URL[] {dir.toUri().toURL()})) {
            Class<?> test = loader.loadClass(snippet.group(2));
            List<java.lang.reflect.Method> methods = Stream.of(test.getDeclaredMethods())
                    .filter(method -> method.isAnnotationPresent(Test.class))
                    .toList();
            assertThat(methods).hasSize(1);
            var constructor = test.getDeclaredConstructor();
            constructor.setAccessible(true);
            methods.getFirst().setAccessible(true);
            methods.getFirst().invoke(constructor.newInstance());
        }
    }
}
