/**
 * Starts gateways for the system tests, and contains the clients that several test packages share.
 *
 * <ul>
 *   <li>{@link io.rollcall.systemtests.harness.GatewayExtension} runs one gateway for a test class, and gives each test
 *       its own namespace. Start here.
 *   <li>{@link io.rollcall.systemtests.harness.InProcessGateway} is for a test that needs its own gateway.
 *   <li>{@link io.rollcall.systemtests.harness.GatewayProcess} runs the gateway in a separate process, which costs
 *       about ten times as much CPU. Use it only for tests that need a real process: kill -9, signals, memory limits,
 *       exit codes and packaging.
 * </ul>
 */
package io.rollcall.systemtests.harness;
