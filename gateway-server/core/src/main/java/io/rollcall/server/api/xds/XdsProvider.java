package io.rollcall.server.api.xds;

/** Creates an {@link XdsApi}. Implementations are loaded by {@link java.util.ServiceLoader}. */
@FunctionalInterface
public interface XdsProvider {
    /** Called once, before the node port opens. */
    XdsApi create(XdsContext context);
}
