/** The Security page, which shows certificate expiry, blocked certificates, file reloads and refused callers. */
@NullMarked
package io.rollcall.server.admin.security;

import org.jspecify.annotations.NullMarked;
