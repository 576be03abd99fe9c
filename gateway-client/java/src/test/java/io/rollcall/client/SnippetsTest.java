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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The examples in the Javadoc compile, and README.md's test with a fake gateway runs. */
class SnippetsTest {
    private static final Pattern IN_JAVADOC = Pattern.compile("<pre>\\{@code\n(.*?)\n \\* }</pre>", Pattern.DOTALL);
    private static final Pattern IN_README =
            Pattern.compile("```java\n((?:(?!```).)*?class (\\w+Test) .*?)```", Pattern.DOTALL);

    @TempDir
    private Path dir;

    private void compile(List<Path> sources) {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        StringWriter said = new StringWriter();
        boolean compiled = compiler.getTask(
                        said,
                        null,
                        null,
                        List.of("-proc:none", "-cp", System.getProperty("java.class.path"), "-d", dir.toString()),
                        null,
                        compiler.getStandardFileManager(null, null, null).getJavaFileObjectsFromPaths(sources))
                .call();
        assertThat(compiled).as("%s", said).isTrue();
    }

    @Test
    void theJavadocsExamples_compile() throws IOException {
        List<Path> sources = new ArrayList<>();
        try (Stream<Path> files = Files.walk(Path.of("src/main/java"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Matcher snippet = IN_JAVADOC.matcher(Files.readString(file));
                while (snippet.find()) {
                    String name = "Snippet" + sources.size();
                    String body = snippet.group(1).replaceAll("(?m)^ \\* ?", "");
                    sources.add(Files.writeString(dir.resolve(name + ".java"), """
                            import io.rollcall.client.*;
                            import io.rollcall.client.testing.*;
                            import java.nio.file.Path;
                            import java.util.*;

                            class %s {
                                void run() throws Exception {
                            %s
                                }
                            }
                            """.formatted(name, body)));
                }
            }
        }
        assertThat(sources).hasSizeGreaterThanOrEqualTo(6);
        compile(sources);
    }

    @Test
    void theReadmesTest_passes() throws Exception {
        Matcher snippet = IN_README.matcher(Files.readString(Path.of("../../README.md")));
        assertThat(snippet.find()).as("a test in README.md").isTrue();
        compile(List.of(Files.writeString(dir.resolve(snippet.group(2) + ".java"), snippet.group(1))));
        try (URLClassLoader loader = new URLClassLoader(new URL[] {dir.toUri().toURL()})) {
            Class<?> test = loader.loadClass(snippet.group(2));
            List<java.lang.reflect.Method> methods = Stream.of(test.getDeclaredMethods())
                    .filter(method -> method.isAnnotationPresent(Test.class))
                    .toList();
            assertThat(methods).hasSize(1);
            var constructor = test.getDeclaredConstructor();
            constructor.setAccessible(true);
            methods.get(0).setAccessible(true);
            methods.get(0).invoke(constructor.newInstance());
        }
    }
}
