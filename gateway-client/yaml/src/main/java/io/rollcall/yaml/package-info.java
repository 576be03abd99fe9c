/** The one reader of {@code gateway.yaml} and of namespace files. */
@NullMarked
package io.rollcall.yaml;

import org.jspecify.annotations.NullMarked;
