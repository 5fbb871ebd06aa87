package org.apache.kafka.common.utils;

import java.io.FilterInputStream;
import java.nio.ByteBuffer;

/** Kafka 4.4 has moved this class. Aiven's tiered storage plugin 1.0.0 still needs it here. */
public final class ByteBufferInputStream extends FilterInputStream {
    public ByteBufferInputStream(ByteBuffer buffer) {
        super(new org.apache.kafka.common.utils.internals.ByteBufferInputStream(buffer));
    }
}
