/**
 * Starts gateways for the system tests, and holds the clients that several topics use.
 *
 * <ul>
 *   <li>{@link io.rollcall.systemtests.harness.GatewayExtension} runs one gateway for a test class, and gives each test
 *       its own namespace. Start here.
 *   <li>{@link io.rollcall.systemtests.harness.InProcessGateway} is for a test that needs a gateway to itself.
 *   <li>{@link io.rollcall.systemtests.harness.GatewayProcess} costs about ten times as much CPU. Use it only where the
 *       process matters: kill -9, signals, memory limits, exit codes and packaging.
 * </ul>
 */
package io.rollcall.systemtests.harness;
