/** The namespace list, the search, and the pages of a single namespace. */
@NullMarked
package io.rollcall.adminui.namespaces;

import org.jspecify.annotations.NullMarked;
