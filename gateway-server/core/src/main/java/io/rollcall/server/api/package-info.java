/** The gRPC API for nodes: its services, and the interceptors that every call passes through. */
@NullMarked
package io.rollcall.server.api;

import org.jspecify.annotations.NullMarked;
