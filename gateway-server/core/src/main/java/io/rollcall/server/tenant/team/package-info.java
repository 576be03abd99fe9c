/** Teams, their name prefixes, and the assignment of namespaces to them (I5). */
@NullMarked
package io.rollcall.server.tenant.team;

import org.jspecify.annotations.NullMarked;
