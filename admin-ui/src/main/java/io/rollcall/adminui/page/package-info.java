/** Code that all pages share: layout, assets, headers, error pages and value formatting. */
@NullMarked
package io.rollcall.adminui.page;

import org.jspecify.annotations.NullMarked;
