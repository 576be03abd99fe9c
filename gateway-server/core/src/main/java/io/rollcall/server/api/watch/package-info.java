/** The gRPC method that streams a namespace's changes. */
@NullMarked
package io.rollcall.server.api.watch;

import org.jspecify.annotations.NullMarked;
