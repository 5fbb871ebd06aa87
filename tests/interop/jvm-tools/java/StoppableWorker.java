import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import org.apache.kafka.connect.cli.ConnectDistributed;
import org.apache.kafka.connect.runtime.Connect;
import org.apache.kafka.connect.runtime.distributed.DistributedHerder;

/**
 * A distributed Kafka Connect worker that stops when its standard input ends. After SIGTERM, the shutdown hooks of
 * Jetty and Connect both stop the REST server; sometimes the worker then never exits.
 */
public final class StoppableWorker extends ConnectDistributed {
    private StoppableWorker(String... args) {
        super(args);
    }

    @Override
    public void processExtraArgs(Connect<DistributedHerder> connect, String[] args) {
        try {
            System.in.transferTo(OutputStream.nullOutputStream());
        } catch (IOException error) {
            throw new UncheckedIOException(error);
        } finally {
            connect.stop();
        }
    }

    public static void main(String[] args) {
        new StoppableWorker(args).run();
        System.exit(0);
    }
}
