package io.rollcall.systemtests.distribution.helm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.io.MoreFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;

/**
 * Writes the files of a projected volume as the kubelet does. The files belong to root and to the pod's fsGroup. An
 * update writes a new directory, and then atomically replaces the link {@code ..data}:
 *
 * <pre>
 *   gateway.yaml → ..data/gateway.yaml
 *   tls          → ..data/tls
 *   ..data       → ..2
 *   ..2/gateway.yaml, ..2/tls/tls.crt, …
 * </pre>
 */
final class ProjectedVolume {
    private final Path directory;
    private final JsonNode spec;
    private final JsonNode pod;
    private final int group;
    private Map<String, String> written = Map.of();
    private int version;

    ProjectedVolume(Path directory, JsonNode spec, JsonNode pod, int group) {
        this.directory = directory;
        this.spec = spec;
        this.pod = pod;
        this.group = group;
    }

    void update(ControlPlane api) throws IOException, InterruptedException {
        Map<String, String> files = read(api);
        if (files.equals(written)) {
            return;
        }
        Path next = Path.of(".." + ++version);
        for (Map.Entry<String, String> entry : files.entrySet()) {
            Path file = directory.resolve(next).resolve(entry.getKey());
            Files.createDirectories(file.getParent());
            Files.writeString(file, entry.getValue());
            Files.setAttribute(file, "unix:gid", group);
            Files.setAttribute(file, "unix:mode", spec.get("defaultMode").asInt() | 0440);
        }
        Path link = Files.createSymbolicLink(directory.resolve("..data_tmp"), next);
        Files.move(link, directory.resolve("..data"), StandardCopyOption.ATOMIC_MOVE);
        for (String path : files.keySet()) {
            Path top = Path.of(path).getName(0);
            if (!Files.isSymbolicLink(directory.resolve(top))) {
                Files.createSymbolicLink(
                        directory.resolve(top), Path.of("..data").resolve(top));
            }
        }
        if (version > 1) {
            MoreFiles.deleteRecursively(directory.resolve(".." + (version - 1)));
        }
        written = files;
    }

    /** Returns the content of each file by its path in the volume. */
    private Map<String, String> read(ControlPlane api) throws IOException, InterruptedException {
        Map<String, String> files = new HashMap<>();
        for (JsonNode source : spec.get("sources")) {
            if (source.has("serviceAccountToken")) {
                JsonNode token = source.get("serviceAccountToken");
                String path = token.get("path").asText();
                files.put(path, written.containsKey(path) ? written.get(path) : api.podToken(pod, token));
                continue;
            }
            if (source.has("downwardAPI")) {
                continue; // Kubernetes adds a file with the pod's namespace, which no test reads.
            }
            boolean isSecret = source.has("secret");
            JsonNode reference = source.get(isSecret ? "secret" : "configMap");
            JsonNode object = api.get(
                    pod.at("/metadata/namespace").asText(),
                    (isSecret ? "secrets/" : "configmaps/")
                            + reference.get("name").asText());
            Map<String, String> data = new HashMap<>();
            for (Map.Entry<String, JsonNode> entry : object.path("data").properties()) {
                String text = entry.getValue().asText();
                data.put(
                        entry.getKey(),
                        isSecret ? new String(Base64.getDecoder().decode(text), UTF_8) : text);
            }
            if (!reference.has("items")) {
                files.putAll(data);
            }
            for (JsonNode item : reference.path("items")) {
                assertThat(data.keySet()).contains(item.get("key").asText());
                files.put(item.get("path").asText(), data.get(item.get("key").asText()));
            }
        }
        return files;
    }
}
