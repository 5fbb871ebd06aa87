import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.testcontainers.kafka.KafkaContainer;
import org.testcontainers.utility.DockerImageName;

/**
 * Starts the image of the first argument with Testcontainers' module for apache/kafka, and prints where a record was
 * appended.
 */
public class WithTestcontainers {
  public static void main(String[] args) throws Exception {
    var image = DockerImageName.parse(args[0]).asCompatibleSubstituteFor("apache/kafka");
    try (var kafka = new KafkaContainer(image).withStartupTimeout(Duration.ofMinutes(4))) {
      kafka.start();
      Map<String, Object> config = Map.of("bootstrap.servers", kafka.getBootstrapServers());
      try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
        System.out.println("appended at " + producer.send(new ProducerRecord<>("greetings", "hello")).get());
      }
    }
  }
}
