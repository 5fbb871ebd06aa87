package kafka.admin;

/** Kafka 4.4 has moved this class. tools.txt has one name for both releases. */
public final class ConfigCommand {
    public static void main(String[] args) {
        org.apache.kafka.tools.ConfigCommand.main(args);
    }
}
