/** The node page, and the filtering, sorting and export of node lists. */
@NullMarked
package io.rollcall.server.admin.nodes;

import org.jspecify.annotations.NullMarked;
