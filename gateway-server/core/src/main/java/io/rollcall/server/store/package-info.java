/** Storage engines for the registry, which implement {@link io.rollcall.server.registry.RegistryStore}. */
@NullMarked
package io.rollcall.server.store;

import org.jspecify.annotations.NullMarked;
