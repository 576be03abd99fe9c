/** Code that all routes under {@code /api/v1} share. The resource {@code openapi.yaml} describes those routes. */
@NullMarked
package io.rollcall.server.admin.web.json;

import org.jspecify.annotations.NullMarked;
