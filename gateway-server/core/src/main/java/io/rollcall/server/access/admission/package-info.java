/**
 * Admission control: limits each namespace's request rates, open calls and unread replies, so that one namespace has
 * little effect on the others.
 */
@NullMarked
package io.rollcall.server.access.admission;

import org.jspecify.annotations.NullMarked;
