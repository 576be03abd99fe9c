/** The registry's gRPC methods, including request validation and reply encoding. */
@NullMarked
package io.rollcall.server.api.registry;

import org.jspecify.annotations.NullMarked;
