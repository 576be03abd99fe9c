/** The Security page, which shows certificate expiry, blocked certificates, file reloads and refused callers. */
@NullMarked
package io.rollcall.adminui.security;

import org.jspecify.annotations.NullMarked;
