/** {@code rollcall namespace}. */
@NullMarked
package io.rollcall.cli.namespace;

import org.jspecify.annotations.NullMarked;
