/** Divides the web servers' shared resources, such as threads and memory, among users and tenants (I4). */
@NullMarked
package io.rollcall.server.access.https.limits;

import org.jspecify.annotations.NullMarked;
