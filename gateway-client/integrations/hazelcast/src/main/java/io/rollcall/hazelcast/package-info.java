/** A Hazelcast discovery strategy that finds members through a Rollcall gateway. */
@NullMarked
package io.rollcall.hazelcast;

import org.jspecify.annotations.NullMarked;
