/** The node page, and the filtering, sorting and export of node lists. */
@NullMarked
package io.rollcall.adminui.nodes;

import org.jspecify.annotations.NullMarked;
