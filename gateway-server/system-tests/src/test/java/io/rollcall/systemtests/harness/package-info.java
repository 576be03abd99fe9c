/**
 * Starts gateways for the system tests, and contains the clients that several test packages share.
 *
 * <ul>
 *   <li>{@link io.rollcall.systemtests.harness.GatewayExtension} runs one gateway for a test class, and gives each test
 *       its own namespace. Start here.
 *   <li>{@link io.rollcall.systemtests.harness.InProcessGateway} is for a test that needs its own gateway.
 *       {@link io.rollcall.systemtests.harness.GatewayBuilder} configures one, for example with its registry in etcd.
 *   <li>{@link io.rollcall.systemtests.harness.GatewayProcess} runs the gateway in a separate process, which costs
 *       about ten times as much CPU. Use it only for tests that need a real process: kill -9, signals, memory limits,
 *       exit codes and packaging.
 * </ul>
 *
 * <p>{@code SharedCluster} in the package {@code supervisor} provides clusters of real servers. Tests of the console's
 * pages and API use {@code GatewayFixture} in {@code gateway-server/app} instead of this package.
 *
 * <h2>Rules for all tests</h2>
 *
 * <p>Start the name of a guarantee's test with its ID, as in {@code t2_anExpiredIncarnation_cannotRegisterAgain}. To
 * check the test, temporarily introduce the bug that it should detect, and confirm that it fails.
 *
 * <p>A test that runs on each push must not depend on the machine's speed. Do not sleep, and do not assert an upper
 * bound on real time. Wait for a condition, or advance the gateway's clock with {@code InProcessGateway.elapse}.
 *
 * <p>Such a test must not race with background work either. A running gateway writes audit records, sweeps leases and
 * refreshes pages on its own threads, at any moment. To test an exact time or count, use the class that takes the time
 * as an argument, and run its steps from the test, as {@code ChangeBroadcasterTest} does. If a test fails only
 * sometimes, find the cause with {@code scripts/test-under-load}. Do not rerun the test automatically, and do not just
 * raise its timeout.
 *
 * <p>A test must not depend on how the machine is set up:
 *
 * <ul>
 *   <li>Find external programs through {@code Tool}, which skips the test if the program is missing.
 *   <li>If a test chooses a server's port in advance, or restarts a server on the same port, use {@code TestPorts}.
 *   <li>Do not assume that the machine has IPv6, a name server, or any network interface except loopback. Do not assume
 *       that its host name can be resolved, or that a server's default port is free.
 * </ul>
 *
 * <h2>Tags</h2>
 *
 * <p>A test's JUnit tags determine when {@code scripts/test} runs it. A test without a tag runs by default, and should
 * take less than about a second, unless it is the main test of a guarantee, a client or an adapter.
 *
 * <ul>
 *   <li>{@code lint} checks sources or documentation instead of behavior. An ArchUnit class needs {@code ArchTag}
 *       instead of {@code Tag}.
 *   <li>{@code e2e} runs on each push. Use it for a test that takes longer, starts a JVM, or needs root or another
 *       program. In Python, use the decorator {@code e2e}.
 *   <li>{@code long} runs only with {@code --all}. Use it for a new test only if that test needs over a minute, a
 *       server or a package that a push does not have, or the machine to itself. Some shorter tests also have
 *       this tag, because they could fail on a slow machine, or would make each push take too long. In Python, use the
 *       decorator {@code long_form}.
 *   <li>{@code release} runs only with {@code --release}, whatever the test's other tags are.
 *   <li>{@code alone} marks a long test that needs an idle machine.
 *   <li>{@code etcd} makes {@code --all} repeat the test with the registry in etcd.
 *   <li>{@code browser} needs Chromium, so the test is also tagged {@code e2e} or {@code long}.
 *   <li>{@code upgrade} needs an earlier release, so it runs in its own parts. The test is also tagged {@code e2e}.
 *   <li>{@code fuzz} and {@code lincheck} mark Jazzer and Lincheck unit tests, which run only with {@code --all}, in a
 *       separate JVM.
 * </ul>
 */
package io.rollcall.systemtests.harness;
