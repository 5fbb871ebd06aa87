import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.config.ConfigDef;

/** Prints the name and the default of each property of Java's clients, separated by tabs. */
public class ClientConfigs {
    public static void main(String[] args) {
        Map<String, ConfigDef.ConfigKey> keys = new TreeMap<>(ConsumerConfig.configDef().configKeys());
        keys.putAll(ProducerConfig.configDef().configKeys());
        keys.forEach((name, key) -> {
            String value = !key.hasDefault() || key.defaultValue == null ? "" : ConfigDef.convertToString(key.defaultValue, key.type);
            // Classes in a list.
            System.out.println(name + "\t" + value.replace("class ", ""));
        });
    }
}
