/** The members of a gateway cluster, and the state of their backups. */
@NullMarked
package io.rollcall.server.admin.gateway;

import org.jspecify.annotations.NullMarked;
