import java.util.concurrent.locks.LockSupport;

/** The schedule of an open loop: event i is due at start + i / rate, even if earlier events are late. */
final class Pacer {
    private static final long LEAD_NANOS = 20_000_000L;
    private final long start = System.nanoTime() + LEAD_NANOS;
    private final double interval;

    Pacer(double perSecond) {
        interval = 1e9 / perSecond;
    }

    /** Sleeps until event i is due and returns that time. Returns immediately if it has passed. */
    long await(long i) {
        long due = start + (long) (i * interval);
        for (long left = due - System.nanoTime(); left > 0; left = due - System.nanoTime()) LockSupport.parkNanos(left);
        return due;
    }
}
