package io.rollcall.systemtests.release;

import io.rollcall.server.testing.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine;
import tools.jackson.databind.JsonNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/**
 * Lists the names that the help texts, the references and the API descriptions contain. Other tests keep each of those
 * files equal to the code.
 */
final class DocumentedSurface {
    private static final Pattern FIRST_CELL = Pattern.compile("^\\| (`.*?`) \\|");
    private static final Pattern CODE = Pattern.compile("`([^`]+)`");
    private static final Pattern VARIABLE = Pattern.compile("\\bROLLCALL_[A-Z_]*[A-Z]\\b");
    private static final Pattern JAVA_TYPE = Pattern.compile("(?:class|interface|enum|record) ([\\w.$]+)");
    private static final Pattern JAVA_MEMBER = Pattern.compile("([\\w$]+)(\\(.*|$)");
    private static final Pattern PYTHON_PARAMETER = Pattern.compile("(?:\\(|, )\\**([a-z_]\\w*)(?=[:=,)])");

    private final List<SurfaceEntry> entries = new ArrayList<>();

    private DocumentedSurface() {}

    static List<SurfaceEntry> read() throws IOException {
        DocumentedSurface surface = new DocumentedSurface();
        surface.addCommands();
        surface.addTables("settings.md");
        surface.addTables("metrics.md");
        surface.addTables("errors.md");
        surface.addVariables();
        surface.addChartValues(yaml("gateway-server/distribution/helm/rollcall/values.yaml"), "");
        surface.addApi(yaml("admin-ui/src/main/resources/io/rollcall/server/admin/web/json/openapi.yaml"));
        surface.addProtocol();
        surface.addJavaClient();
        surface.addPythonClient();
        return surface.entries;
    }

    private void addCommands() {
        CommandLine client = io.rollcall.cli.Main.commandLine();
        addCommands(client);
        addCommands(io.rollcall.server.app.command.Main.commandLine());
        // The released list names the options that many commands have in common only once. This command has them all.
        addOptions(client.getSubcommands().get("status"), "shared options");
    }

    private void addCommands(CommandLine parent) {
        for (CommandLine command : parent.getSubcommands().values()) {
            if (command.getSubcommands().isEmpty()) {
                String name = command.getCommandSpec().qualifiedName();
                add("command", name, "");
                addOptions(command, name);
            } else {
                addCommands(command);
            }
        }
    }

    private void addOptions(CommandLine command, String place) {
        command.getCommandSpec().options().stream()
                .filter(option -> !option.hidden())
                .flatMap(option -> Stream.of(option.names()))
                .forEach(name -> add("option", name, place));
    }

    /** Adds the first cell of each row of a generated table, and the labels of the metrics. */
    private void addTables(String page) throws IOException {
        String table = "";
        for (String line : lines("docs/reference/" + page)) {
            Matcher cell = FIRST_CELL.matcher(line);
            if (line.startsWith("<!-- generated: ") || line.equals("<!-- end -->")) {
                table = line.replaceAll("<!-- (generated: |end)| -->", "");
            } else if (!table.isEmpty() && cell.find()) {
                String name = matches(CODE, 1, cell.group(1)).getFirst();
                add(table, name, "");
                if (table.equals("metrics")) {
                    matches(CODE, 1, line.split("\\|", -1)[3]).forEach(label -> add("labels", label, name));
                }
            }
        }
    }

    /** No reference is generated from the variables, so a variable counts only if a page and the code both have it. */
    private void addVariables() throws IOException {
        Set<String> documented = new TreeSet<>();
        Set<String> used = new TreeSet<>();
        for (String directory : List.of("docs", "gateway-client", "gateway-server")) {
            try (Stream<Path> files = Files.walk(Checkout.path(directory))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    String path = Checkout.path("").relativize(file).toString();
                    if (path.matches(".*/(target|node_modules|tests?|__pycache__)/.*")) {
                        continue;
                    }
                    if (path.endsWith(".md")) {
                        documented.addAll(matches(VARIABLE, 0, Files.readString(file)));
                    } else if (path.matches(".*(\\.java|\\.py|/(bin|lib|recipes)/[^/]*)")) {
                        used.addAll(matches(VARIABLE, 0, Files.readString(file)));
                    }
                }
            }
        }
        documented.stream().filter(used::contains).forEach(variable -> add("variable", variable, ""));
    }

    private void addChartValues(JsonNode values, String prefix) {
        values.forEachEntry((key, value) -> {
            add("chart value", prefix + key, "");
            addChartValues(value, prefix + key + ".");
        });
    }

    /** Lists each field under its route, because the names of the schemas are not part of the API. */
    private void addApi(JsonNode document) {
        document.get("paths")
                .forEachEntry((path, item) -> item.forEachEntry((method, operation) -> {
                    if (operation.has("responses")) {
                        String route = method.toUpperCase(Locale.ROOT) + " " + path;
                        add("route", route, "");
                        for (JsonNode parameter : operation.path("parameters")) {
                            add(
                                    "parameter",
                                    resolve(document, parameter).get("name").asString(),
                                    route);
                        }
                        addFields(document, body(document, operation.path("requestBody")), "request field", route, "");
                        operation.get("responses").forEachEntry((status, response) -> {
                            if (status.startsWith("2")) {
                                addFields(document, body(document, response), "response field", route, "");
                            }
                        });
                    }
                }));
    }

    private static JsonNode body(JsonNode document, JsonNode message) {
        return resolve(document, message).at("/content/application~1json/schema");
    }

    private void addFields(JsonNode document, JsonNode reference, String kind, String route, String prefix) {
        JsonNode schema = resolve(document, reference);
        schema.path("properties").forEachEntry((name, field) -> {
            add(kind, prefix + name, route);
            addFields(document, field, kind, route, prefix + name + ".");
        });
        for (String keyword : List.of("allOf", "oneOf", "anyOf")) {
            schema.path(keyword).forEach(part -> addFields(document, part, kind, route, prefix));
        }
        if (schema.has("items")) {
            addFields(document, schema.get("items"), kind, route, prefix);
        }
    }

    private static JsonNode resolve(JsonNode document, JsonNode node) {
        return node.has("$ref") ? document.at(node.get("$ref").asString().substring(1)) : node;
    }

    private void addProtocol() throws IOException {
        for (String line : lines("proto/src/test/resources/wire.txt")) {
            // The text after a comma holds the gateway's own options, such as a method's rate limit.
            String[] words = line.replaceFirst(", (subject|PERMISSION).*", "").split(" ", 4);
            if (!words[1].equals("reserved")) {
                add("protocol", words[0].contains("/") ? words[0] : words[0] + "." + words[2], String.join(" ", words));
            }
        }
    }

    /** Omits the constructors of records, because a value that a client returns may gain fields. */
    private void addJavaClient() throws IOException {
        String type = "";
        boolean isRecord = false;
        for (String line : lines("gateway-client/java/public-api.txt")) {
            if (!line.startsWith(" ")) {
                type = matches(JAVA_TYPE, 1, line).getFirst();
                isRecord = line.contains("[Record");
                add("Java", type, "");
            } else if (!isRecord || !line.contains(" " + type + "(")) {
                add("Java", type + "." + matches(JAVA_MEMBER, 1, line).getFirst(), line.strip());
            }
        }
    }

    /** Lists the parameters one by one, because a function may gain optional ones. */
    private void addPythonClient() throws IOException {
        List<String> path = new ArrayList<>();
        for (String line : lines("gateway-client/python/tests/public-api.txt")) {
            path.subList((line.length() - line.stripLeading().length()) / 4, path.size())
                    .clear();
            path.add(line.strip().replaceFirst("[^\\w.].*", ""));
            String name = String.join(".", path);
            add("Python", name, "");
            String parameters = line.replaceFirst(" -> .*", "").replaceAll("\\[[^=]*]", "");
            matches(PYTHON_PARAMETER, 1, parameters).forEach(parameter -> add("Python parameter", parameter, name));
        }
    }

    private void add(String kind, String name, String place) {
        entries.add(new SurfaceEntry(kind, name, place));
    }

    private static List<String> matches(Pattern pattern, int group, String text) {
        return pattern.matcher(text).results().map(match -> match.group(group)).toList();
    }

    private static List<String> lines(String file) throws IOException {
        return Files.readAllLines(Checkout.path(file));
    }

    private static JsonNode yaml(String file) throws IOException {
        return new YAMLMapper().readTree(Checkout.path(file).toFile());
    }
}
