/**
 * The service provider interface for xDS support. The implementation is a separate jar, built from gateway-server/xds.
 */
@NullMarked
package io.rollcall.server.api.xds;

import org.jspecify.annotations.NullMarked;
