/**
 * A development CA that issues certificates and tokens, so that users can try Rollcall on one machine. This package
 * must never be on the gateway's classpath.
 */
@NullMarked
package io.rollcall.devcerts;

import org.jspecify.annotations.NullMarked;
