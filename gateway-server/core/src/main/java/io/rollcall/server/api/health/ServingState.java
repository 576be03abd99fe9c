package io.rollcall.server.api.health;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.grpc.BindableService;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.protobuf.services.HealthStatusManager;
import io.rollcall.server.base.alarm.Alarm.AlarmType;
import io.rollcall.server.base.alarm.Alarm.Subject;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.logging.GatewayLog;
import io.rollcall.server.base.logging.LogQueue;
import io.rollcall.server.base.threads.ThreadHeartbeat;
import io.rollcall.server.base.threads.Watchdog;
import io.rollcall.v1.GatewayServiceGrpc;
import java.lang.management.ManagementFactory;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The serving status that the standard gRPC health service reports. The gateway is serving from the end of startup
 * until a shutdown begins, whether the shutdown is requested or triggered by the watchdog.
 *
 * <p>The gRPC service {@code GatewayService} has its own health status, which shows whether nodes can register with
 * this gateway. A gateway that owns no namespace and cannot forward writes reports SERVING overall, but NOT_SERVING for
 * that service.
 */
public final class ServingState implements Watchdog.Listener {
    private static final Logger log = LoggerFactory.getLogger(ServingState.class);
    private static final String EXIT_ON_OOM_FLAG = "ExitOnOutOfMemoryError";

    /** The two gRPC service names under which GatewayService is exposed: the current name and the legacy name. */
    private static final List<String> GATEWAY_SERVICE_NAMES =
            List.of(GatewayServiceGrpc.SERVICE_NAME, "GatewayService");

    private final HealthStatusManager health = new HealthStatusManager();
    private final Alarms alarms;
    private volatile boolean hasStarted;
    private volatile boolean isShuttingDown;
    private volatile boolean isStuck;

    public ServingState(Alarms alarms) {
        this.alarms = alarms;
    }

    /**
     * Raises an alarm if the JVM was started without {@code -XX:+ExitOnOutOfMemoryError}. Without that option, a
     * library could catch an OutOfMemoryError, and the gateway would never detect the error.
     */
    public void checkExitOnOutOfMemory() {
        @Nullable HotSpotDiagnosticMXBean jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        if (jvm == null
                || !Boolean.parseBoolean(jvm.getVMOption(EXIT_ON_OOM_FLAG).getValue())) {
            alarms.raise(
                    Subject.of(AlarmType.JVM_OPTIONS),
                    "the JVM was started without -XX:+" + EXIT_ON_OOM_FLAG,
                    "the gateway may not exit promptly when it runs out of memory",
                    "start the gateway with 'rollcall-gateway serve', or add this JVM option");
        }
    }

    /** Returns the standard gRPC health service, {@code grpc.health.v1.Health}. */
    public BindableService healthService() {
        return health.getHealthService();
    }

    /** Returns true from the end of startup until a shutdown begins. */
    public boolean isServing() {
        return hasStarted && !isShuttingDown;
    }

    /** Marks startup as complete, so that {@link #isServing} returns true. */
    public void markStarted() {
        hasStarted = true;
    }

    /**
     * Sets the gRPC health status of the server as a whole, which clients query with an empty service name. This status
     * shows whether the gateway serves reads.
     */
    void setServerStatus(boolean isServed) {
        health.setStatus(HealthStatusManager.SERVICE_NAME_ALL_SERVICES, status(isServed));
    }

    /**
     * Sets the gRPC health status of GatewayService, which shows whether nodes can register with this gateway. Must be
     * called periodically.
     */
    void setNodeServiceStatus(boolean isServed) {
        GATEWAY_SERVICE_NAMES.forEach(service -> health.setStatus(service, status(isServed)));
    }

    private static ServingStatus status(boolean isServed) {
        return isServed ? ServingStatus.SERVING : ServingStatus.NOT_SERVING;
    }

    /** Returns false once the watchdog has detected a hung or dead thread. Remains true during a graceful shutdown. */
    boolean isLive() {
        return !isStuck;
    }

    /** Marks the gateway as shutting down. All services permanently report NOT_SERVING. */
    public void markShuttingDown() {
        isShuttingDown = true;
        health.enterTerminalState();
    }

    @Override
    public void beforeExit(ThreadHeartbeat culprit, String problem) {
        isStuck = true;
        markShuttingDown();
        LogQueue.STDERR.clearForFatalMessage();
        alarms.raise(
                Subject.of(AlarmType.SHARED_THREAD),
                "thread " + culprit.name() + " " + problem,
                "the gateway accepts no more calls and will exit with code 1 in a few seconds",
                "restart the gateway, and report a bug with this thread's stack trace from " + GatewayLog.LOCATION);
        Thread thread = culprit.thread();
        if (thread != null) {
            Throwable stackTrace = new Throwable("current stack trace of the thread");
            stackTrace.setStackTrace(thread.getStackTrace());
            log.error("thread {} {}", culprit.name(), problem, stackTrace);
        }
    }
}
