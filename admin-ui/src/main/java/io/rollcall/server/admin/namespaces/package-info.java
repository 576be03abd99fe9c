/** The namespace list, the search, and the pages of a single namespace. */
@NullMarked
package io.rollcall.server.admin.namespaces;

import org.jspecify.annotations.NullMarked;
