import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Prints each API's key, its name, whether it requires ClusterAction, and whether brokers forward it to the controller.
 */
public final class PrintApis {
    public static void main(String[] args) {
        for (ApiKeys api : ApiKeys.values()) {
            System.out.println(api.id + "\t" + api.name() + "\t" + api.clusterAction + "\t" + api.forwardable);
        }
    }
}
