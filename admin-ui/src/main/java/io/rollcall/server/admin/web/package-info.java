/**
 * Code that all pages and API routes share: layout, assets, audited actions, confirmation forms, errors and formats.
 */
@NullMarked
package io.rollcall.server.admin.web;

import org.jspecify.annotations.NullMarked;
