import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * Sends at a fixed rate, however slow the responses are, from one thread over one or more producers. Unless {@code
 * follow=false}, consumers share the partitions and read the records. Latencies count from a record's scheduled send
 * time, so that a stall shows in all records that it delays.
 *
 * <p>For {@code leadSeconds} before the measurement, the same load goes to all partitions. Then every client has
 * connected to every leader, and every follower is fetching.
 */
final class OpenLoop {
    private static final long DRAIN_NANOS = 60_000_000_000L;
    private final Options o;
    private final int consumers;
    private final boolean isKeyed;
    private final Payloads payloads;
    private final Workers workers = new Workers();
    private final AtomicLong failures = new AtomicLong();
    private final AtomicLong received = new AtomicLong();
    private final AtomicBoolean stop = new AtomicBoolean();
    private volatile Latencies endToEnd = new Latencies();
    private volatile Latencies acks = new Latencies();
    private long sent;

    OpenLoop(Options o) {
        this.o = o;
        consumers = o.text("follow", "true").equals("true") ? o.number("consumers", 1) : 0;
        isKeyed = o.text("keyed", "false").equals("true");
        payloads = new Payloads(o.size());
    }

    Result run() throws Exception {
        double rate = o.decimal("rate", 20_000);
        long total = (long) (rate * o.decimal("seconds", 10));
        try (Producers producers = new Producers(o, o.number("clients", 1))) {
            CountDownLatch positioned = new CountDownLatch(consumers);
            for (int i = 0; i < consumers; i++) {
                int index = i;
                workers.start("follow-" + i, () -> follow(index, positioned));
            }
            positioned.await();

            send(producers, (long) (rate * o.decimal("leadSeconds", 0)), false);
            awaitConsumers();
            endToEnd = new Latencies();
            acks = new Latencies();

            Driver.begin();
            long start = System.nanoTime();
            long lastDue = send(producers, total, isKeyed || o.text("sticky", "false").equals("true"));
            double seconds = (System.nanoTime() - start) / 1e9;
            awaitConsumers();
            double lagMs = (System.nanoTime() - lastDue) / 1e6;
            Driver.end();

            stop.set(true);
            workers.join();
            return new Result().put("records", total - failures.get()).put("bytes", (double) (total - failures.get()) * o.size())
                .put("failures", failures.get()).put("seconds", seconds).put("lagMs", lagMs).put("ack", acks).put("", endToEnd);
        } finally {
            stop.set(true);
        }
    }

    /**
     * Sends records to the partitions in turn, or to those that the producer chooses, and waits for their
     * acknowledgements. Returns the time at which the last record was due.
     */
    private long send(Producers producers, long count, boolean usesPartitioner) {
        Pacer pacer = new Pacer(o.decimal("rate", 20_000), o.big("tickNanos", 1));
        int partitions = o.partitions();
        for (long i = 0; i < count; i++) {
            long due = pacer.await(i);
            Integer partition = usesPartitioner ? null : (int) (i / producers.count() % partitions);
            byte[] key = isKeyed ? ByteBuffer.allocate(Long.BYTES).putLong(i).array() : null;
            ProducerRecord<byte[], byte[]> record = new ProducerRecord<>(o.topic(), partition, key, payloads.stamped(i, due));
            producers.get((int) (i % producers.count())).send(record, (metadata, error) -> {
                if (error != null) failures.incrementAndGet();
                else acks.add(System.nanoTime() - due);
            });
        }
        producers.flush();
        sent += count;
        return pacer.dueAt(count - 1);
    }

    private void awaitConsumers() throws Exception {
        long deadline = System.nanoTime() + DRAIN_NANOS;
        while (consumers > 0 && received.get() < sent - failures.get()) {
            if (workers.failed() || System.nanoTime() > deadline) {
                stop.set(true);
                workers.join();
                throw new IllegalStateException("received " + received + " of " + sent);
            }
            Thread.sleep(1);
        }
    }

    private void follow(int index, CountDownLatch positioned) {
        try (KafkaConsumer<byte[], byte[]> consumer = Clients.consumer(o)) {
            Clients.toEnd(consumer, Clients.partitions(o, index, consumers));
            positioned.countDown();
            while (!stop.get()) {
                for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofMillis(50))) {
                    endToEnd.add(System.nanoTime() - ByteBuffer.wrap(record.value()).getLong());
                    received.incrementAndGet();
                }
            }
        } finally {
            positioned.countDown();
        }
    }
}
