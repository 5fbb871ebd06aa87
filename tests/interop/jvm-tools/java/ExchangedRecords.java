import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Writes records for other clients, and reads theirs: ExchangedRecords BOOTSTRAP TOPIC COUNT.
 *
 * Writes one record with each codec in a committed transaction, after another one in an aborted transaction, and prints
 * "written". After a line of input, prints the first COUNT committed records.
 */
public final class ExchangedRecords {
    private static final PrintStream OUT = new PrintStream(System.out, true, StandardCharsets.UTF_8);

    public static void main(String[] args) throws Exception {
        TopicPartition partition = new TopicPartition(args[1], 0);
        for (String codec : List.of("none", "gzip", "snappy", "lz4", "zstd")) write(args[0], partition, codec);
        OUT.println("written");
        System.in.read();
        Map<String, Object> config = Map.of("bootstrap.servers", args[0], "isolation.level", "read_committed");
        try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            for (int missing = Integer.parseInt(args[2]); missing > 0;)
                for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofSeconds(1))) {
                    OUT.println(describe(record));
                    missing--;
                }
        }
    }

    private static void write(String bootstrap, TopicPartition partition, String codec) {
        Map<String, Object> config = Map.of("bootstrap.servers", bootstrap, "compression.type", codec, "transactional.id", "java-" + codec);
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            for (String value : List.of("aborted", codec + " é".repeat(100))) {
                producer.beginTransaction();
                var record = new ProducerRecord<>(partition.topic(), partition.partition(), 1_700_000_000_000L, "java", value);
                record.headers().add("twice", new byte[] {'1'}).add("twice", new byte[] {'2'}).add("none", null);
                producer.send(record);
                producer.flush();
                if (value.equals("aborted")) producer.abortTransaction();
                else producer.commitTransaction();
            }
        }
    }

    private static String describe(ConsumerRecord<String, String> record) {
        String headers = StreamSupport.stream(record.headers().spliterator(), false)
            .map(ExchangedRecords::describe)
            .collect(Collectors.joining(","));
        return String.join("|", record.key(), record.value(), headers, String.valueOf(record.timestamp()));
    }

    private static String describe(Header header) {
        return header.key() + "=" + (header.value() == null ? "null" : new String(header.value(), StandardCharsets.UTF_8));
    }
}
