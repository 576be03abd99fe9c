/** Forms and maintains an Apache Ratis group through a Rollcall gateway. */
@NullMarked
package io.rollcall.ratis;

import org.jspecify.annotations.NullMarked;
