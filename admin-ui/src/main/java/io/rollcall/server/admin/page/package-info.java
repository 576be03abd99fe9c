/** Code that all pages share: layout, assets, headers, error pages and value formatting. */
@NullMarked
package io.rollcall.server.admin.page;

import org.jspecify.annotations.NullMarked;
