package io.rollcall.server.mesh;

/** Creates a {@link MeshFace}. Implementations are found by {@link java.util.ServiceLoader}. */
@FunctionalInterface
public interface MeshProvider {
    /** Called once, before the nodes' port opens. */
    MeshFace create(MeshContext gateway);
}
