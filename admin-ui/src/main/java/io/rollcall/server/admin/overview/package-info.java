/** The console's home page, which summarizes all namespaces and their issues. */
@NullMarked
package io.rollcall.server.admin.overview;

import org.jspecify.annotations.NullMarked;
