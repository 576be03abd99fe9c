package io.rollcall.systemtests.distribution.helm;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Lists;
import io.rollcall.systemtests.harness.TestNetwork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Runs a pod object's volumes, its sidecars, and then its main {@link Container}. */
final class Pod {
    private final JsonNode object;
    private final TestNetwork.Host host;
    private final Path machine;
    private final List<ProjectedVolume> projections = new ArrayList<>();
    private final List<Container> containers = new ArrayList<>();
    private final Container main;

    /** @param machine the directory with the hosts file and the volumes of all pods */
    Pod(JsonNode object, TestNetwork.Host host, Path machine, ControlPlane api)
            throws IOException, InterruptedException {
        this.object = object;
        this.host = host;
        this.machine = machine;
        Path dir =
                Files.createDirectory(machine.resolve(object.at("/metadata/uid").asText()));
        Map<String, Path> volumes = createVolumes(dir);
        for (JsonNode sidecar : object.at("/spec/initContainers")) {
            containers.add(new Container(this, sidecar, volumes, dir.resolve("sidecar-" + containers.size()), api));
        }
        main = new Container(this, object.at("/spec/containers/0"), volumes, dir.resolve("main"), api);
        containers.add(main);
        Files.copy(main.exec(), machine.resolve(name() + ".exec"), StandardCopyOption.REPLACE_EXISTING);
    }

    private Map<String, Path> createVolumes(Path dir) throws IOException {
        int group = object.at("/spec/securityContext/fsGroup").asInt();
        Map<String, Path> volumes = new HashMap<>();
        for (JsonNode volume : object.at("/spec/volumes")) {
            String name = volume.get("name").asText();
            JsonNode claim = volume.at("/persistentVolumeClaim/claimName");
            Path path =
                    Files.createDirectories(claim.isTextual() ? machine.resolve(claim.asText()) : dir.resolve(name));
            Files.setAttribute(path, "unix:gid", group);
            Files.setAttribute(
                    path, "unix:mode", volume.has("projected") ? 0755 : volume.has("emptyDir") ? 02777 : 02775);
            if (volume.has("projected")) {
                projections.add(new ProjectedVolume(path, volume.get("projected"), object, group));
            }
            volumes.put(name, path);
        }
        return volumes;
    }

    /** Updates the volumes, and starts each container whose predecessors have passed their startup probes. */
    void sync(ControlPlane api) throws Exception {
        for (ProjectedVolume volume : projections) {
            volume.update(api);
        }
        for (Container container : containers) {
            container.start();
            if (container != main && !container.passes("startupProbe")) {
                return;
            }
        }
    }

    /** Returns whether the main container has started, and this probe of it passes or is not defined. */
    boolean passes(String probe) throws Exception {
        return main.hasStarted() && main.passes(probe);
    }

    int port(JsonNode name) {
        return main.port(name);
    }

    JsonNode object() {
        return object;
    }

    String name() {
        return object.at("/metadata/name").asText();
    }

    String namespace() {
        return object.at("/metadata/namespace").asText();
    }

    TestNetwork.Host host() {
        return host;
    }

    String address() {
        return host.address();
    }

    Path hostsFile() {
        return machine.resolve("hosts");
    }

    /** Returns the output of all containers. */
    List<String> log() {
        return containers.stream()
                .flatMap(container -> container.log().stream())
                .toList();
    }

    /** Stops the main container first, and then the sidecars. */
    void stop() throws IOException, InterruptedException {
        for (Container container : Lists.reverse(containers)) {
            container.stop();
        }
    }

    void kill() {
        containers.forEach(Container::kill);
    }
}
