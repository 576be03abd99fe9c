/**
 * Demo nodes. Each node is a process that registers with the gateway and takes part in leader elections. From time to
 * time, a node is killed and restarted.
 *
 * <p>{@code DemoFleet} starts, kills and restarts one {@code DemoNode} process per node, and {@code FailureSchedule}
 * chooses which node to kill and when. Each {@code DemoNode} registers through a {@code NodeSession}, and uses
 * {@code Election} to decide when to report itself as the leader.
 */
@NullMarked
package io.rollcall.demo;

import org.jspecify.annotations.NullMarked;
