/** The development gateway, {@code rollcall-gateway serve --dev}, which needs no setup. */
@NullMarked
package io.rollcall.server.app.dev;

import org.jspecify.annotations.NullMarked;
