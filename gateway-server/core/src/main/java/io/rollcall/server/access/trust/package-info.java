/**
 * The trust policy of each namespace: which CAs, revocation lists and token keys apply, and how they are loaded and
 * reloaded.
 */
@NullMarked
package io.rollcall.server.access.trust;

import org.jspecify.annotations.NullMarked;
