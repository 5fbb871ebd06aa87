import java.io.IOException;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Kafka's Java producer as a client for chaos runs: NumberWriter BOOTSTRAP TOPIC PARTITION COUNT. program-client.ts
 * describes its behaviour and output.
 *
 * <p>Uses Kafka's defaults, except for timeouts that are longer than any fault.
 */
public final class NumberWriter {
    private static final String TIMEOUT_MS = "600000";
    private static final long INTERVAL_MS = 2;
    private static volatile boolean isStopped = false;

    public static void main(String[] args) throws InterruptedException {
        String topic = args[1];
        int first = Integer.parseInt(args[2]);
        int count = Integer.parseInt(args[3]);
        Map<String, Object> config = Map.of(
            ProducerConfig.BOOTSTRAP_SERVERS_CONFIG, args[0],
            ProducerConfig.ACKS_CONFIG, "all",
            ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG, "true",
            ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG, TIMEOUT_MS,
            ProducerConfig.MAX_BLOCK_MS_CONFIG, TIMEOUT_MS);
        stopWithInput();
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            for (long number = 0; !isStopped; number++) {
                for (int partition = first; partition < first + count; partition++) send(producer, topic, partition, number);
                Thread.sleep(INTERVAL_MS);
            }
        }
    }

    private static void send(KafkaProducer<String, String> producer, String topic, int partition, long number) {
        String value = topic + "-" + partition + ":" + number + ":" + "x".repeat((int) (number % 200));
        producer.send(new ProducerRecord<>(topic, partition, Long.toString(number), value), (metadata, error) -> {
            String what = partition + " " + number + " ";
            System.out.println(error == null ? "acked " + what + metadata.offset() : "failed " + what + String.valueOf(error).replaceAll("\\s+", " "));
        });
    }

    private static void stopWithInput() {
        Thread reader = new Thread(() -> {
            try {
                while (System.in.read() >= 0) continue;
            } catch (IOException closed) {
                // Treated like the end of the input.
            }
            isStopped = true;
        });
        reader.setDaemon(true);
        reader.start();
    }
}
