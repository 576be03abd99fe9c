/** Benchmarks that run against a real gateway process. The entry point is {@link io.rollcall.bench.Main}. */
@NullMarked
package io.rollcall.bench;

import org.jspecify.annotations.NullMarked;
