/** Small SVG charts that need no JavaScript. */
@NullMarked
package io.rollcall.server.admin.chart;

import org.jspecify.annotations.NullMarked;
