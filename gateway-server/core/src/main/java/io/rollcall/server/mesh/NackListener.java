package io.rollcall.server.mesh;

/** Is notified of each {@link Nack}. */
@FunctionalInterface
public interface NackListener {
    /** Called on any thread; must not wait and must not throw. */
    void rejected(Nack nack);
}
