/**
 * The gateway configuration: the declarations of all settings, and their parsing from a YAML file and the command line.
 */
@NullMarked
package io.rollcall.server.base.config;

import org.jspecify.annotations.NullMarked;
