package io.rollcall.server.mesh;

import io.grpc.ServerServiceDefinition;
import io.rollcall.server.namespace.NamespaceName;
import java.util.List;
import java.util.ServiceLoader;

/** Shows each namespace to the clients of a service mesh. Thread-safe. */
public interface MeshFace {
    /** The face of a gateway without the mesh's jar: serves nothing. */
    MeshFace NONE = new MeshFace() {
        @Override
        public List<ServerServiceDefinition> services() {
            return List.of();
        }

        @Override
        public MeshStatus status(NamespaceName namespace) {
            return MeshStatus.NOTHING;
        }
    };

    /**
     * Returns the face that is on the class path, or {@link #NONE}.
     *
     * @throws java.util.ServiceConfigurationError if it cannot be used, such as one of another version
     */
    static MeshFace find(MeshContext gateway) {
        return ServiceLoader.load(MeshProvider.class)
                .findFirst()
                .map(provider -> provider.create(gateway))
                .orElse(NONE);
    }

    /** Returns what is served on the nodes' port, behind the same interceptors as everything there. */
    List<ServerServiceDefinition> services();

    /** Returns how the clients of a namespace are doing. */
    MeshStatus status(NamespaceName namespace);
}
