package io.rollcall.yaml;

import io.rollcall.file.InputLimit;
import io.rollcall.text.InputText;
import io.rollcall.text.Printable;
import java.io.CharConversionException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.events.AliasEvent;
import org.yaml.snakeyaml.events.CollectionStartEvent;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.NodeEvent;
import org.yaml.snakeyaml.events.ScalarEvent;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.parser.Parser;
import org.yaml.snakeyaml.parser.ParserImpl;
import org.yaml.snakeyaml.reader.ReaderException;
import org.yaml.snakeyaml.reader.StreamReader;
import org.yaml.snakeyaml.scanner.ScannerException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.NullNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/**
 * Reads a YAML file into a tree in which each scalar keeps its text, so that a value means the same as on the command
 * line. A key without a value becomes a null node. Aliases and merge keys are resolved.
 *
 * <p>The tree is built from the parser's events. SnakeYAML's own tree needs several times as much memory, and does not
 * limit how much an alias adds.
 */
public final class YamlReader {
    public static final InputLimit LIMIT = InputLimit.ofMib(3);

    /** The only top-level key of our files whose value is a map. */
    public static final String NAMESPACES = "namespaces";

    static final int MAX_DEPTH = 16;
    static final int MAX_VALUES = 250_000;
    static final int MAX_RUN_LENGTH = 65_536;
    static final InputLimit MAX_ALIASED = InputLimit.ofMib(16);

    private static final Set<String> NULLS = Set.of("", "~", "null", "Null", "NULL");
    private static final int MAX_QUOTED_KEY_LENGTH = 64;
    private static final String NO_BREAK_SPACES =
            "the file has no-break spaces, as after copying from a web page; use ordinary spaces";

    private final Parser parser;
    private final Map<String, JsonNode> anchors = new HashMap<>();
    private final Set<String> usedAnchors = new HashSet<>();
    private final List<Template> templates = new ArrayList<>();
    private int values;
    private int aliasedChars;

    /** A top-level map with an anchor. */
    private record Template(String key, String anchor, JsonNode value, Mark at) {}

    /**
     * SnakeYAML 2.7 copies its whole lookahead for each 1,024 characters that it reads, so the time for one word,
     * comment or line of a block grows with the square of its length.
     */
    private static final class BoundedReader extends StreamReader {
        BoundedReader(String text) {
            super(text);
        }

        @Override
        public int peek(int offset) {
            if (offset > MAX_RUN_LENGTH) {
                throw new TooLongException(getMark());
            }
            return super.peek(offset);
        }
    }

    private static final class TooLongException extends ScannerException {
        TooLongException(Mark at) {
            super(null, null, "too long", at);
        }
    }

    private YamlReader(String text) {
        LoaderOptions options = new LoaderOptions();
        options.setCodePointLimit(Integer.MAX_VALUE);
        // If files were joined, each of them may have brought its own byte order mark.
        parser = new ParserImpl(new BoundedReader(text.replace("\n\uFEFF", "\n")), options);
    }

    /**
     * Returns the top-level keys of all documents in the file. The documents' {@code namespaces} are combined. Any other
     * top-level map that an alias refers to is only a template, and is omitted.
     *
     * @param content at most {@link #LIMIT} bytes
     */
    public static ObjectNode read(byte[] content) throws YamlException {
        String text;
        try {
            text = InputText.decode(content);
        } catch (CharConversionException _) {
            throw new YamlException("the file " + InputText.NOT_UTF8);
        }
        try {
            return new YamlReader(text).documents();
        } catch (TooLongException e) {
            throw problem(
                    e.getProblemMark(),
                    "the value or comment is too long (expected: at most " + MAX_RUN_LENGTH + " characters on a line)");
        } catch (MarkedYAMLException e) {
            throw problem(e.getProblemMark(), explain(String.valueOf(e.getProblem()), text));
        } catch (NumberFormatException _) { // SnakeYAML 2.5 does not check the range of an eight-digit escape.
            throw new YamlException(explain("escape", text));
        } catch (ReaderException e) {
            throw new YamlException(
                    String.format(Locale.ROOT, "the file has the control character U+%04X", e.getCodePoint()));
        }
    }

    /** Replaces the parser's message, which is hard to act on, and may quote the content. */
    private static String explain(String problem, String text) {
        if (problem.contains("(TAB)")) {
            return "a tab is not allowed here; use spaces";
        }
        if (problem.contains("escape")) {
            return "a backslash starts an escape in double quotes; use single quotes";
        }
        if (text.contains(":\u00A0") || text.contains("\n\u00A0")) {
            return NO_BREAK_SPACES;
        }
        return "invalid YAML; check the indentation, and put a value in single quotes if it ends with a colon,"
                + " contains ': ' or starts with a punctuation mark";
    }

    private ObjectNode documents() throws YamlException {
        ObjectNode root = JsonNodeFactory.instance.objectNode();
        parser.getEvent();
        while (!parser.getEvent().is(Event.ID.StreamEnd)) {
            Mark start = parser.peekEvent().getStartMark();
            JsonNode document = value(1);
            parser.getEvent();
            if (!document.isObject() && !document.isNull()) {
                throw problem(start, "expected a YAML mapping with lines of the form 'key: value'");
            }
            for (Map.Entry<String, JsonNode> entry : document.properties()) {
                if (entry.getKey().equals(NAMESPACES) && root.path(NAMESPACES).isNull()) {
                    root.set(NAMESPACES, entry.getValue());
                } else if (entry.getKey().equals(NAMESPACES)
                        && (entry.getValue().isObject() || entry.getValue().isNull())
                        && root.get(NAMESPACES) instanceof ObjectNode earlier) {
                    for (Map.Entry<String, JsonNode> namespace :
                            entry.getValue().properties()) {
                        put(earlier, namespace.getKey(), namespace.getValue(), start);
                    }
                } else {
                    put(root, entry.getKey(), entry.getValue(), start);
                }
            }
        }
        for (Template template : templates) {
            if (!usedAnchors.contains(template.anchor())) {
                put(root, template.key(), template.value(), template.at());
            }
        }
        return root;
    }

    private JsonNode value(int depth) throws YamlException {
        NodeEvent event = (NodeEvent) parser.getEvent();
        Mark at = event.getStartMark();
        if (event instanceof AliasEvent) {
            JsonNode original = anchors.get(event.getAnchor());
            if (original == null) {
                throw problem(at, "no anchor comes before this alias; put a value that starts with * in quotes");
            }
            usedAnchors.add(event.getAnchor());
            countAll(original, depth, at);
            return original.deepCopy();
        }
        count(depth, at);
        JsonNode node;
        if (event instanceof ScalarEvent scalar) {
            requirePlainData(scalar.getTag(), at);
            boolean isNull = scalar.isPlain()
                    && !Tag.STR.getValue().equals(scalar.getTag())
                    && NULLS.contains(scalar.getValue());
            node = isNull ? NullNode.instance : StringNode.valueOf(scalar.getValue());
        } else {
            requirePlainData(((CollectionStartEvent) event).getTag(), at);
            node = event.is(Event.ID.MappingStart) ? mapping(depth) : sequence(depth);
            parser.getEvent();
        }
        if (event.getAnchor() != null) {
            anchors.put(event.getAnchor(), node);
        }
        return node;
    }

    private ArrayNode sequence(int depth) throws YamlException {
        ArrayNode list = JsonNodeFactory.instance.arrayNode();
        while (!parser.checkEvent(Event.ID.SequenceEnd)) {
            list.add(value(depth + 1));
        }
        return list;
    }

    private ObjectNode mapping(int depth) throws YamlException {
        ObjectNode map = JsonNodeFactory.instance.objectNode();
        List<JsonNode> merged = new ArrayList<>();
        while (!parser.checkEvent(Event.ID.MappingEnd)) {
            Event event = parser.getEvent();
            Mark at = event.getStartMark();
            if (!(event instanceof ScalarEvent key)) {
                throw problem(at, "expected a key that is a single word");
            }
            if (key.isPlain() && key.getValue().contains("\u00A0")) {
                throw problem(at, NO_BREAK_SPACES);
            }
            String templateAnchor =
                    depth == 1 && !key.getValue().equals(NAMESPACES) && parser.checkEvent(Event.ID.MappingStart)
                            ? ((NodeEvent) parser.peekEvent()).getAnchor()
                            : null;
            JsonNode value = value(depth + 1);
            if (key.isPlain() && key.getValue().equals("<<")) {
                if (!merged.isEmpty()) {
                    throw problem(at, "duplicate key '<<'; list the maps after one key, as in <<: [*first, *second]");
                }
                for (JsonNode source : value.isArray() ? value : List.of(value)) {
                    if (!source.isObject()) {
                        throw problem(at, "expected a map or a list of maps after <<");
                    }
                    merged.add(source);
                }
            } else if (templateAnchor != null) {
                templates.add(new Template(key.getValue(), templateAnchor, value, at));
            } else {
                put(map, key.getValue(), value, at);
            }
        }
        merged.forEach(source -> source.forEachEntry(map::putIfAbsent));
        return map;
    }

    private static void put(ObjectNode map, String key, JsonNode value, Mark at) throws YamlException {
        if (map.putIfAbsent(key, value) != null) {
            throw problem(at, "duplicate key '" + Printable.line(key, MAX_QUOTED_KEY_LENGTH) + "'");
        }
    }

    /** Refuses a tag such as {@code !env}, whose author expects that it changes the value. */
    private static void requirePlainData(@Nullable String tag, Mark at) throws YamlException {
        if (tag != null && !tag.matches("tag:yaml\\.org,2002:(str|int|float|bool|null|map|seq)")) {
            throw problem(at, "tags are not supported; put a value that starts with ! in quotes");
        }
    }

    private void countAll(JsonNode node, int depth, Mark at) throws YamlException {
        count(depth, at);
        aliasedChars += node.asString("").length()
                + node.propertyStream()
                        .mapToInt(entry -> entry.getKey().length())
                        .sum();
        if (aliasedChars > MAX_ALIASED.bytes()) {
            throw problem(at, "the text that aliases repeat is " + MAX_ALIASED.exceeded());
        }
        for (JsonNode child : node) {
            countAll(child, depth + 1, at);
        }
    }

    private void count(int depth, Mark at) throws YamlException {
        if (depth > MAX_DEPTH) {
            throw problem(at, "nested too deeply (expected: at most " + MAX_DEPTH + " levels)");
        }
        if (++values > MAX_VALUES) {
            throw problem(at, "too many values (expected: at most " + MAX_VALUES + ", including those of aliases)");
        }
    }

    private static YamlException problem(Mark at, String description) {
        return new YamlException(
                "line " + (at.getLine() + 1) + ", column " + (at.getColumn() + 1) + ": " + description);
    }
}
