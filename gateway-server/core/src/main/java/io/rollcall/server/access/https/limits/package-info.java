/**
 * Divides the web servers' shared resources, such as threads and memory, among users and namespaces (I4), and creates
 * the token buckets of all rate limits.
 */
@NullMarked
package io.rollcall.server.access.https.limits;

import org.jspecify.annotations.NullMarked;
