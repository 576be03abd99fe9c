package io.rollcall.systemtests.distribution.helm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.rollcall.systemtests.distribution.Distribution;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.TestNetwork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Runs the container of a pod object with the object's command, environment, user and volumes. The process has its own
 * network and mount namespaces, and a root directory that it cannot write. The staged installation stands in for the
 * image, and {@code -XX:MaxRAM} stands in for the memory limit.
 */
final class Pod {
    private final JsonNode object;
    private final JsonNode container;
    private final TestNetwork.Host host;
    private final List<ProjectedVolume> projections = new ArrayList<>();
    private final Path exec;
    private ChildProcess process;

    /** @param machine the directory with the hosts file and the volumes of all pods */
    Pod(JsonNode object, TestNetwork.Host host, Path machine) throws IOException {
        this.object = object;
        this.container = object.at("/spec/containers/0");
        this.host = host;
        Path dir =
                Files.createDirectory(machine.resolve(object.at("/metadata/uid").asText()));
        List<String> command = new ArrayList<>(host.exec());
        command.addAll(List.of(
                "unshare", "--mount", "--uts", "sh", "-eu", dir.resolve("enter").toString()));
        Files.writeString(dir.resolve("enter"), enterScript(dir, machine));
        exec = Files.writeString(machine.resolve(name() + ".exec"), "exec " + quoted(command) + " \"$@\"\n");
    }

    private String enterScript(Path dir, Path machine) throws IOException {
        JsonNode security = object.at("/spec/securityContext");
        StringBuilder mounts = new StringBuilder();
        Map<String, Path> volumes =
                createVolumes(dir, machine, security.get("fsGroup").asInt());
        for (JsonNode mount : container.get("volumeMounts")) {
            mounts.append(
                    "bind '%s' %s\n".formatted(volumes.get(mount.get("name").asText()), mount.get("mountPath")));
        }
        List<String> variables =
                environment().entrySet().stream().map(Object::toString).toList();
        return """
                umask 022
                root='%s'
                bind() { mkdir -p "$root$2" && mount --rbind "$1" "$root$2"; }
                for path in /bin /lib* /usr /dev /proc /sys /etc/alternatives /etc/ssl /etc/java* '%s'; do
                  [ ! -d "$path" ] || bind "$path" "$path"
                done
                bind '%s' /opt/rollcall
                %s
                touch "$root/etc/hosts" && mount --bind '%s' "$root/etc/hosts"
                echo %s > /proc/sys/kernel/hostname
                exec chroot --userspec=%s:%s --groups=%s "$root" env -i %s "$@"
                """.formatted(
                        dir.resolve("root"),
                        System.getProperty("java.home"),
                        Distribution.tree(),
                        mounts,
                        machine.resolve("hosts"),
                        name(),
                        security.get("runAsUser"),
                        security.get("runAsGroup"),
                        security.get("fsGroup"),
                        quoted(variables));
    }

    private Map<String, Path> createVolumes(Path dir, Path machine, int group) throws IOException {
        Map<String, Path> volumes = new HashMap<>();
        for (JsonNode volume : object.at("/spec/volumes")) {
            String name = volume.get("name").asText();
            JsonNode claim = volume.at("/persistentVolumeClaim/claimName");
            Path path =
                    Files.createDirectories(claim.isTextual() ? machine.resolve(claim.asText()) : dir.resolve(name));
            Files.setAttribute(path, "unix:gid", group);
            Files.setAttribute(path, "unix:mode", volume.has("projected") ? 0755 : 02775);
            if (volume.has("projected")) {
                projections.add(new ProjectedVolume(path, volume.get("projected"), group));
            }
            volumes.put(name, path);
        }
        return volumes;
    }

    private Map<String, String> environment() {
        String memory = container.at("/resources/limits/memory").asText().replace("i", "");
        Map<String, String> variables = new HashMap<>(Map.of(
                "PATH",
                "/opt/rollcall/bin:/usr/bin:/bin",
                "JAVA_HOME",
                System.getProperty("java.home"),
                "JAVA_TOOL_OPTIONS",
                "-XX:TieredStopAtLevel=1 -XX:MaxRAM=" + memory));
        for (JsonNode variable : container.get("env")) {
            boolean isPodIp =
                    variable.at("/valueFrom/fieldRef/fieldPath").asText().equals("status.podIP");
            variables.put(
                    variable.get("name").asText(),
                    isPodIp ? address() : variable.path("value").asText());
        }
        return variables;
    }

    private static String quoted(List<String> words) {
        return words.stream().map(word -> "'" + word + "'").collect(Collectors.joining(" "));
    }

    void updateVolumes(ControlPlane api) throws IOException, InterruptedException {
        for (ProjectedVolume volume : projections) {
            volume.update(api);
        }
    }

    void start() throws IOException {
        List<String> command = new ArrayList<>(List.of("sh", exec.toString()));
        container.path("command").forEach(word -> command.add(word.asText()));
        if (!container.has("command")) {
            command.add("rollcall-gateway");
        }
        container.path("args").forEach(word -> command.add(word.asText()));
        environment().forEach((name, value) -> command.replaceAll(word -> word.replace("$(" + name + ")", value)));
        process = ChildProcess.command(command, Map.of());
    }

    /** Returns whether one of the container's probes, such as {@code readinessProbe}, passes or is not defined. */
    boolean passes(String probe) throws Exception {
        assertThat(process.isAlive()).as("%s is running: %s", name(), log()).isTrue();
        JsonNode get = container.path(probe).path("httpGet");
        return get.isMissingNode()
                || Https.probe(get.get("scheme").asText() + "://" + address() + ":" + port(get.get("port"))
                        + get.get("path").asText());
    }

    /** Returns the number of a named container port. */
    int port(JsonNode name) {
        for (JsonNode port : container.path("ports")) {
            if (port.get("name").equals(name)) {
                return port.get("containerPort").asInt();
            }
        }
        throw new AssertionError(name() + " has no port " + name);
    }

    JsonNode object() {
        return object;
    }

    String name() {
        return object.at("/metadata/name").asText();
    }

    String address() {
        return host.address();
    }

    List<String> log() {
        return process.lines();
    }

    /** Stops the container with SIGTERM, as the kubelet does when the pod is deleted. */
    void stop() throws IOException, InterruptedException {
        int exit = process.terminate();
        assertThat(container.has("command") || exit == 0)
                .as("a clean exit: %s", log())
                .isTrue();
    }

    void kill() {
        process.close();
    }
}
