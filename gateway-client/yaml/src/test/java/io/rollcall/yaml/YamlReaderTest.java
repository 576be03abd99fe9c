package io.rollcall.yaml;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import java.nio.charset.Charset;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class YamlReaderTest {
    private static String read(String text) throws YamlException {
        return YamlReader.read(text.getBytes(UTF_8)).toString().replace('"', '\'');
    }

    static Stream<Arguments> readable() {
        return Stream.of(
                arguments(
                        "a: 0100\nb: 1.10\nc: off\nd: 1e3\ne: 12:30\nf: 2030-01-02",
                        "{'a':'0100','b':'1.10','c':'off','d':'1e3','e':'12:30','f':'2030-01-02'}"),
                arguments("a:\nb: ~\nc: null\nd: 'null'\ne: ''", "{'a':null,'b':null,'c':null,'d':'null','e':''}"),
                arguments("a: &x text\nb: *x", "{'a':'text','b':'text'}"),
                arguments("base: &b {x: 1, y: 2}\nm:\n  y: 3\n  <<: *b", "{'m':{'y':'3','x':'1'}}"),
                arguments("p: &p {x: 1}\nq: &q {x: 2, y: 2}\nm: {<<: [*p, *q]}", "{'m':{'x':'1','y':'2'}}"),
                arguments(
                        "---\nnamespaces: {a: {}}\n---\n---\nnamespaces: {b: {}}\nport: 1\n...\n",
                        "{'namespaces':{'a':{},'b':{}},'port':'1'}"),
                arguments("\uFEFFa: 1\r\n---\r\n\uFEFFb: 2 # \u00fc\r\n", "{'a':'1','b':'2'}"),
                arguments("007: !!str 1\nno: x", "{'007':'1','no':'x'}"),
                arguments("a: x" + "\uD83D\uDE00".repeat(2_000), "{'a':'x" + "\uD83D\uDE00".repeat(2_000) + "'}"),
                arguments("unused: &u {x: 1}", "{'unused':{'x':'1'}}"),
                arguments("namespaces:\n---\nnamespaces: {a: {}}\n---\nnamespaces:\n", "{'namespaces':{'a':{}}}"),
                arguments("# nothing", "{}"));
    }

    @ParameterizedTest
    @MethodSource
    void readable(String text, String expected) throws YamlException {
        assertThat(read(text)).isEqualTo(expected);
    }

    static Stream<Arguments> refused() {
        return Stream.of(
                arguments("a:\n\tb: secret", "line 2, column 1: a tab"),
                arguments("a: 1\nb:\u00A0secret\nc: 2", "no-break spaces"),
                arguments("host: ::\nb: secret", "put a value in single quotes"),
                arguments("a: \"C:\\secret\\dir\"", "a backslash"),
                arguments("a: 1\nb: 2\na: secret", "line 3, column 1: duplicate key 'a'"),
                arguments("namespaces: {a: {}}\n---\nnamespaces: {a: {}}", "duplicate key 'a'"),
                arguments("a:\n  b: 1\n\u00A0\u00A0c: secret", "line 3, column 1: the file has no-break spaces"),
                arguments("a: \"secret\\UFFFFFFFF\"", "a backslash"),
                arguments("a: {<<: {x: 1}, <<: {x: secret}}", "duplicate key '<<'"),
                arguments("a: *secret", "no anchor comes before this alias"),
                arguments("a: &x [*x]", "no anchor comes before this alias"),
                arguments("a: {<<: secret}", "expected a map or a list of maps"),
                arguments("a: !env secret", "tags are not supported"),
                arguments("[secret]: 1", "expected a key"),
                arguments("secret", "expected a YAML mapping"),
                arguments("a: secret\u001b", "the control character U+001B"),
                arguments("a: " + "[".repeat(100_000), "nested too deeply"));
    }

    @ParameterizedTest(name = "{1}")
    @MethodSource
    void refused(String text, String cause) {
        assertThatThrownBy(() -> read(text))
                .isInstanceOf(YamlException.class)
                .hasMessageContaining(cause)
                .hasMessageNotContaining("secret");
    }

    @Test
    void otherEncodings_areRefused() {
        for (Charset charset : List.of(UTF_16, UTF_16LE, ISO_8859_1)) {
            assertThatThrownBy(() -> YamlReader.read("# gr\u00fcn\na: 1".getBytes(charset)))
                    .hasMessage("the file is not UTF-8 text");
        }
    }

    static Stream<Arguments> limits() {
        IntFunction<String> depth = levels -> "a: " + "[".repeat(levels - 1) + "]".repeat(levels - 1);
        IntFunction<String> depthOfAlias =
                levels -> "a: &x [[]]\nb: " + "[".repeat(levels - 3) + "*x" + "]".repeat(levels - 3);
        IntFunction<String> values = count ->
                "a: &x [" + "v,".repeat(999) + "]\nb: [" + "*x,".repeat(248) + "v,".repeat(count - 249_002) + "]";
        IntFunction<String> word = length -> "a: " + "v".repeat(length);
        IntFunction<String> quoted = length -> "a: '" + "v".repeat(length) + "'";
        IntFunction<String> block = length -> "a: |\n  " + "v".repeat(length);
        IntFunction<String> comment = length -> "a: 1\n#" + "v".repeat(length);
        IntFunction<String> aliases = count -> "a: &x " + "v".repeat(1 << 10) + "\nb: [" + "*x,".repeat(count) + "]";
        return Stream.of(
                arguments(depth, YamlReader.MAX_DEPTH, "at most 16 levels"),
                arguments(depthOfAlias, YamlReader.MAX_DEPTH, "at most 16 levels"),
                arguments(word, YamlReader.MAX_RUN_LENGTH, "line 1, column 4: the value or comment is too long"),
                arguments(quoted, YamlReader.MAX_RUN_LENGTH, "at most 65536 characters"),
                arguments(block, YamlReader.MAX_RUN_LENGTH, "at most 65536 characters"),
                arguments(comment, YamlReader.MAX_RUN_LENGTH, "at most 65536 characters"),
                arguments(values, YamlReader.MAX_VALUES, "at most 250000"),
                arguments(aliases, YamlReader.MAX_ALIASED.bytes() >> 10, "16 MiB"));
    }

    @ParameterizedTest(name = "{2}")
    @MethodSource
    void limits(IntFunction<String> file, int limit, String cause) throws YamlException {
        assertThat(YamlReader.read(file.apply(limit).getBytes(UTF_8)).has("a")).isTrue();
        assertThatThrownBy(() -> read(file.apply(limit + 1))).hasMessageContaining(cause);
    }
}
