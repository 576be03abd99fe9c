package io.rollcall.systemtests.distribution.helm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.rollcall.systemtests.distribution.Distribution;
import io.rollcall.systemtests.harness.ChildProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Runs one container of a {@link Pod} with its command, environment, user and volumes. The process has the pod's
 * network namespace, its own mount namespace, and a root directory that it cannot write. The staged installation stands
 * in for the image, and {@code -XX:MaxRAM} stands in for the memory limit.
 */
final class Container {
    private final Pod pod;
    private final JsonNode spec;
    private final Map<String, String> environment;
    private final Path exec;
    private ChildProcess process;

    /** @param volumes the directory of each of the pod's volumes */
    Container(Pod pod, JsonNode spec, Map<String, Path> volumes, Path dir, ControlPlane api)
            throws IOException, InterruptedException {
        this.pod = pod;
        this.spec = spec;
        environment = environment(api);
        Files.createDirectory(dir);
        Path enter = Files.writeString(dir.resolve("enter"), enterScript(dir.resolve("root"), volumes));
        List<String> command = new ArrayList<>(pod.host().exec());
        command.addAll(List.of("unshare", "--mount", "--uts", "sh", "-eu", enter.toString()));
        exec = Files.writeString(dir.resolve("exec"), "exec " + quoted(command) + " \"$@\"\n");
    }

    private String enterScript(Path root, Map<String, Path> volumes) {
        JsonNode security = pod.object().at("/spec/securityContext");
        StringBuilder mounts = new StringBuilder();
        for (JsonNode mount : spec.get("volumeMounts")) {
            JsonNode path = mount.get("mountPath");
            mounts.append(
                    "bind '%s' %s\n".formatted(volumes.get(mount.get("name").asText()), path));
            if (mount.path("readOnly").asBoolean()) {
                mounts.append("mount -o remount,bind,ro \"$root\"%s\n".formatted(path));
            }
        }
        List<String> variables =
                environment.entrySet().stream().map(Object::toString).toList();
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
                        root,
                        System.getProperty("java.home"),
                        Distribution.tree(),
                        mounts,
                        pod.hostsFile(),
                        pod.name(),
                        security.get("runAsUser"),
                        security.get("runAsGroup"),
                        security.get("fsGroup"),
                        quoted(variables));
    }

    private Map<String, String> environment(ControlPlane api) throws IOException, InterruptedException {
        String memory = spec.at("/resources/limits/memory").asText().replace("i", "");
        Map<String, String> variables = new HashMap<>(api.serviceVariables());
        variables.put("PATH", "/opt/rollcall/bin:/usr/bin:/bin");
        variables.put("JAVA_HOME", System.getProperty("java.home"));
        variables.put("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1 -XX:MaxRAM=" + memory);
        for (JsonNode variable : spec.path("env")) {
            variables.put(variable.get("name").asText(), value(variable, api));
        }
        return variables;
    }

    private String value(JsonNode variable, ControlPlane api) throws IOException, InterruptedException {
        JsonNode reference = variable.at("/valueFrom/configMapKeyRef");
        if (!reference.isMissingNode()) {
            JsonNode configMap = api.get(
                    pod.namespace(), "configmaps/" + reference.get("name").asText());
            return configMap.get("data").get(reference.get("key").asText()).asText();
        }
        boolean isPodIp = variable.at("/valueFrom/fieldRef/fieldPath").asText().equals("status.podIP");
        return isPodIp ? pod.address() : variable.path("value").asText();
    }

    private static String quoted(List<String> words) {
        return words.stream().map(word -> "'" + word + "'").collect(Collectors.joining(" "));
    }

    /** Returns a shell script that runs its arguments in the container. */
    Path exec() {
        return exec;
    }

    /** Starts the container, unless it has started before. */
    void start() throws IOException {
        if (process != null) {
            return;
        }
        List<String> command = new ArrayList<>(List.of("sh", exec.toString()));
        spec.path("command").forEach(word -> command.add(word.asText()));
        if (!spec.has("command")) {
            command.add("rollcall-gateway");
        }
        spec.path("args").forEach(word -> command.add(word.asText()));
        environment.forEach((name, value) -> command.replaceAll(word -> word.replace("$(" + name + ")", value)));
        process = ChildProcess.command(command, Map.of());
    }

    boolean hasStarted() {
        return process != null;
    }

    /** Returns whether one of the probes, such as {@code readinessProbe}, passes or is not defined. */
    boolean passes(String probe) throws Exception {
        assertThat(process.isAlive()).as("%s is running: %s", pod.name(), log()).isTrue();
        if (spec.path(probe).has("exec")) {
            List<String> command = new ArrayList<>(List.of("sh", exec.toString()));
            spec.get(probe).at("/exec/command").forEach(word -> command.add(word.asText()));
            try (ChildProcess check = ChildProcess.command(command, Map.of())) {
                return check.exitCode() == 0;
            }
        }
        JsonNode get = spec.path(probe).path("httpGet");
        return get.isMissingNode()
                || Https.probe(get.get("scheme").asText() + "://" + pod.address() + ":" + port(get.get("port"))
                        + get.get("path").asText());
    }

    /** Returns the number of a named port. */
    int port(JsonNode name) {
        for (JsonNode port : spec.path("ports")) {
            if (port.get("name").equals(name)) {
                return port.get("containerPort").asInt();
            }
        }
        throw new AssertionError(pod.name() + " has no port " + name);
    }

    List<String> log() {
        return process == null ? List.of() : process.lines();
    }

    /** Stops the container with SIGTERM, as the kubelet does when the pod is deleted. */
    void stop() throws IOException, InterruptedException {
        if (process != null) {
            int exit = process.terminate();
            assertThat(spec.has("command") || exit == 0)
                    .as("a clean exit: %s", log())
                    .isTrue();
        }
    }

    void kill() {
        if (process != null) {
            process.close();
        }
    }
}
