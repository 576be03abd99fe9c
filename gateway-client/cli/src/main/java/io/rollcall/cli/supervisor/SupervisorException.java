package io.rollcall.cli.supervisor;

/** The reason why the supervisor exits. */
public final class SupervisorException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /**
     * The exit status with which a recipe's script refuses to start the server, because an operator must act. The value
     * is from {@code sysexits.h}.
     */
    private static final int EX_CONFIG = 78;

    private final boolean needsOperator;

    private SupervisorException(String message, boolean needsOperator) {
        super(message);
        this.needsOperator = needsOperator;
    }

    /** Returns a failure after which the service manager should start the supervisor again. */
    static SupervisorException failed(String message) {
        return new SupervisorException(message, false);
    }

    static SupervisorException exited(int status, String message) {
        return new SupervisorException(message, status == EX_CONFIG);
    }

    static SupervisorException refused(String message) {
        return new SupervisorException(message, true);
    }

    /** Returns whether an automatic restart would be useless or harmful. */
    public boolean needsOperator() {
        return needsOperator;
    }
}
