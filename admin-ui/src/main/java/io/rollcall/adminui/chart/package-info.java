/** Small SVG charts that need no JavaScript. */
@NullMarked
package io.rollcall.adminui.chart;

import org.jspecify.annotations.NullMarked;
