/**
 * The JSON API under {@code /api/v1}, which returns the data that the console's pages show, and makes
 * the same changes. The resource {@code openapi.yaml} describes it.
 */
@NullMarked
package io.rollcall.server.admin.api;

import org.jspecify.annotations.NullMarked;
