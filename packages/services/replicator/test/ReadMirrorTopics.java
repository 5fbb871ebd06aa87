import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.connect.mirror.RemoteClusterUtils;
import org.apache.kafka.connect.mirror.formatters.*;

/** Prints what Kafka's own classes read from the topics of the flow A->B. Arguments: the addresses of A and of B. */
public class ReadMirrorTopics {
    public static void main(String[] args) throws Exception {
        Map<String, Object> target = new HashMap<>(Map.of("bootstrap.servers", args[1]));
        System.out.println("upstream " + RemoteClusterUtils.upstreamClusters(target));
        RemoteClusterUtils.translateOffsets(target, "A", "g", Duration.ofSeconds(60))
            .forEach((partition, offset) -> System.out.println("translated " + partition + " " + offset.offset()));
        print(args[0], "mm2-offset-syncs.B.internal", new OffsetSyncFormatter());
        print(args[1], "A.checkpoints.internal", new CheckpointFormatter());
        print(args[1], "heartbeats", new HeartbeatFormatter());
    }

    static void print(String servers, String topic, MessageFormatter formatter) {
        Map<String, Object> properties = Map.of("bootstrap.servers", servers);
        try (var consumer = new KafkaConsumer<>(properties, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            TopicPartition partition = new TopicPartition(topic, 0);
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            long end = consumer.endOffsets(List.of(partition)).get(partition);
            while (consumer.position(partition) < end)
                for (var record : consumer.poll(Duration.ofMillis(100))) formatter.writeTo(record, System.out);
        }
    }
}
