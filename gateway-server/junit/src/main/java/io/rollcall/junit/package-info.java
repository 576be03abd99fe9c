/** Runs the real gateway for an application's tests. Start with {@link io.rollcall.junit.GatewayExtension}. */
@NullMarked
package io.rollcall.junit;

import org.jspecify.annotations.NullMarked;
