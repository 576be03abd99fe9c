/**
 * Decides who may call the gateway, and limits the resources that callers use. Covers TLS, tokens, permissions and
 * quotas.
 */
@NullMarked
package io.rollcall.server.access;

import org.jspecify.annotations.NullMarked;
