/**
 * The requests and responses of the administration API. The gateway and the command-line client both use these records,
 * and {@code OpenApiReferenceTest} generates the API's schemas from them and from their Javadoc.
 *
 * <p>A component is a JSON field of the same name in snake_case. A null component is written as null, unless it has
 * {@code @JsonInclude}. The fields of a {@code @JsonUnwrapped} component belong to the enclosing object. A field with
 * fixed values is a string instead of an enum, so that a client can read a newer gateway's further values.
 */
@NullMarked
package io.rollcall.admin;

import org.jspecify.annotations.NullMarked;
