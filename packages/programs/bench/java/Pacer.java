import java.util.concurrent.locks.LockSupport;

/**
 * The schedule of an open loop: event i is due at start + i / rate, even if earlier events are late. Due times are
 * rounded down to ticks, because a thread that wakes up for every event takes CPU time from the brokers.
 */
final class Pacer {
    private static final long LEAD_NANOS = 20_000_000L;
    private final long start = System.nanoTime() + LEAD_NANOS;
    private final double interval;
    private final long tickNanos;

    Pacer(double perSecond, long tickNanos) {
        interval = 1e9 / perSecond;
        this.tickNanos = tickNanos;
    }

    long dueAt(long i) {
        return start + (long) (i * interval) / tickNanos * tickNanos;
    }

    /** Sleeps until event i is due and returns that time. Returns immediately if it has passed. */
    long await(long i) {
        long due = dueAt(i);
        for (long left = due - System.nanoTime(); left > 0; left = due - System.nanoTime()) LockSupport.parkNanos(left);
        return due;
    }
}
