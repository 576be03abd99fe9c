/** Small SVG charts that need no JavaScript, and the fleet map, which draws each node as a cell. */
@NullMarked
package io.rollcall.server.admin.web.chart;

import org.jspecify.annotations.NullMarked;
