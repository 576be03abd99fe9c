/** Node lists and the node page, and the actions that evict, remove and revoke nodes. */
@NullMarked
package io.rollcall.server.admin.node;

import org.jspecify.annotations.NullMarked;
