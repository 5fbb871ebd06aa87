import java.nio.ByteBuffer;
import java.util.Random;

/**
 * Record values that compress about as well as real ones, to a bit more than half: every second byte is a random
 * letter.
 *
 * <p>The values take at most 16 MiB; they repeat after that.
 */
final class Payloads {
    private final byte[][] values;

    Payloads(int size) {
        Random random = new Random(42);
        int count = Math.max(16, Math.min(1024, (16 << 20) / Math.max(size, 1)));
        values = new byte[Integer.highestOneBit(count)][];
        for (int i = 0; i < values.length; i++) {
            values[i] = new byte[size];
            for (int j = 0; j < size; j++) values[i][j] = (byte) (j % 2 == 0 ? 'a' + random.nextInt(26) : 'x');
        }
    }

    byte[] at(long index) {
        return values[(int) (index & (values.length - 1))];
    }

    /** Returns a copy of a value that starts with a timestamp. */
    byte[] stamped(long index, long nanos) {
        byte[] value = at(index).clone();
        ByteBuffer.wrap(value).putLong(nanos);
        return value;
    }
}
