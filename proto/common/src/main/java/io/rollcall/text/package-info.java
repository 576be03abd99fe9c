/** Makes untrusted text safe to print. */
@NullMarked
package io.rollcall.text;

import org.jspecify.annotations.NullMarked;
