import org.apache.kafka.common.errors.InvalidMetadataException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;

/**
 * Prints each protocol error's code, its name, whether it is retriable, whether the client must refresh its metadata
 * before a retry, and its default message, which is empty for NONE.
 */
public final class PrintErrors {
    public static void main(String[] args) {
        for (Errors error : Errors.values()) {
            boolean retriable = error.exception() instanceof RetriableException;
            boolean staleMetadata = error.exception() instanceof InvalidMetadataException;
            String message = error.exception() == null ? "" : error.message();
            System.out.println(error.code() + "\t" + error.name() + "\t" + retriable + "\t" + staleMetadata + "\t" + message);
        }
    }
}
