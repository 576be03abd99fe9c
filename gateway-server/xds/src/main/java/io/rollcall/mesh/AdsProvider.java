package io.rollcall.mesh;

import io.rollcall.server.mesh.MeshContext;
import io.rollcall.server.mesh.MeshFace;
import io.rollcall.server.mesh.MeshProvider;

/** Creates the face for aggregated xDS. Found by {@link java.util.ServiceLoader}. */
public final class AdsProvider implements MeshProvider {
    @Override
    public MeshFace create(MeshContext gateway) {
        return new AdsFace(gateway);
    }
}
