/** Lists, shows, creates, configures and deletes namespaces, rotates their CAs and resets their clusters. */
@NullMarked
package io.rollcall.server.admin.namespace;

import org.jspecify.annotations.NullMarked;
