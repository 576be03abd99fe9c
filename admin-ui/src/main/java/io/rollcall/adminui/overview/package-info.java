/** The console's home page, which summarizes all namespaces and their issues. */
@NullMarked
package io.rollcall.adminui.overview;

import org.jspecify.annotations.NullMarked;
