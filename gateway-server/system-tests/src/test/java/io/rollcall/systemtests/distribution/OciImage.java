package io.rollcall.systemtests.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.hash.Hashing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The contents of an archive in the OCI image layout.
 *
 * @param layers the compressed tar files of the layers, lowest first
 * @param configuration the image's configuration, which includes the execution parameters under "config"
 */
public record OciImage(List<Path> layers, JsonNode configuration) {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Extracts the archive into a new directory. The layers remain compressed. */
    public static OciImage extract(Path archive, Path dir) throws IOException, InterruptedException {
        ShellCommand.lines(Files.createDirectory(dir), "tar -xf \"$1\"", archive);
        JsonNode descriptor = read(dir.resolve("index.json")).at("/manifests/0");
        assertThat(descriptor.path("mediaType").asString()).isEqualTo("application/vnd.oci.image.manifest.v1+json");
        JsonNode manifest = read(blob(dir, descriptor));
        return new OciImage(
                manifest.get("layers")
                        .valueStream()
                        .map(layer -> blob(dir, layer))
                        .toList(),
                read(blob(dir, manifest.get("config"))));
    }

    /** Returns an execution parameter that is a list of strings, such as "Env". */
    List<String> strings(String name) {
        return parameter(name).valueStream().map(JsonNode::asString).toList();
    }

    JsonNode parameter(String name) {
        return configuration.path("config").path(name);
    }

    /**
     * Writes an image that has only this image's lowest layer, in the format of {@code docker save}. Jib reads local
     * base images only in that format.
     */
    void saveLowestLayer(Path archive, Map<String, Object> parameters) throws IOException, InterruptedException {
        Path dir = Files.createTempDirectory(archive.getParent(), "base");
        Files.copy(layers.getFirst(), dir.resolve("layer.tar.gz"));
        JSON.writeValue(
                dir.resolve("config.json").toFile(),
                Map.of(
                        "os",
                        "linux",
                        "architecture",
                        configuration.get("architecture"),
                        "config",
                        parameters,
                        "rootfs",
                        Map.of("type", "layers", "diff_ids", List.of(configuration.at("/rootfs/diff_ids/0")))));
        JSON.writeValue(
                dir.resolve("manifest.json").toFile(),
                List.of(Map.of("Config", "config.json", "Layers", List.of("layer.tar.gz"))));
        ShellCommand.lines(dir, "tar -cf \"$1\" *", archive);
    }

    /**
     * Writes what a Dockerfile with {@code FROM}, {@code COPY} and {@code ENV} would build from this image, in the
     * format of {@code docker save}.
     *
     * @param files the directory to copy into the image's root
     * @param variable an environment variable, as NAME=VALUE
     */
    public void saveExtended(Path archive, String name, Path files, String variable)
            throws IOException, InterruptedException {
        Path dir = Files.createTempDirectory(archive.getParent(), "extended");
        List<String> names = new ArrayList<>();
        for (Path layer : layers) {
            names.add(Files.copy(layer, dir.resolve(layer.getFileName()))
                    .getFileName()
                    .toString());
        }
        names.add("layer.tar");
        ShellCommand.lines(
                dir, "tar -cf layer.tar --mode=a+rX -C \"$1\" \"$2\"", files.getParent(), files.getFileName());
        ObjectNode extended = (ObjectNode) configuration.deepCopy();
        extended.remove("history");
        extended.withArray("/rootfs/diff_ids")
                .add("sha256:" + Hashing.sha256().hashBytes(Files.readAllBytes(dir.resolve("layer.tar"))));
        extended.withArray("/config/Env").add(variable);
        JSON.writeValue(dir.resolve("config.json").toFile(), extended);
        JSON.writeValue(
                dir.resolve("manifest.json").toFile(),
                List.of(Map.of("Config", "config.json", "RepoTags", List.of(name), "Layers", names)));
        ShellCommand.lines(dir, "tar -cf \"$1\" *", archive);
    }

    private static Path blob(Path dir, JsonNode descriptor) {
        return dir.resolve("blobs").resolve(descriptor.get("digest").asString().replace(':', '/'));
    }

    private static JsonNode read(Path file) throws IOException {
        return JSON.readTree(file.toFile());
    }
}
