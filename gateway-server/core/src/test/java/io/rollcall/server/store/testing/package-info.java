/** Contract tests for all implementations of {@link io.rollcall.server.registry.RegistryStore}. */
@NullMarked
package io.rollcall.server.store.testing;

import org.jspecify.annotations.NullMarked;
