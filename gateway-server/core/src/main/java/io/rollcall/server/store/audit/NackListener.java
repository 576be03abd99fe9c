package io.rollcall.server.store.audit;

/** Receives each {@link Nack}. */
@FunctionalInterface
public interface NackListener {
    /** May be called on any thread. Implementations must not block or throw. */
    void rejected(Nack nack);
}
