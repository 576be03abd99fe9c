/** Test support for applications that use the client: a fake gateway with fault injection. */
@NullMarked
package io.rollcall.client.testing;

import org.jspecify.annotations.NullMarked;
