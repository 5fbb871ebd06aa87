import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.MetricsData;

/** Decodes OpenTelemetry's metrics from the standard input and prints them. */
public class PrintMetrics {
    public static void main(String[] args) throws Exception {
        System.out.print(MetricsData.parseFrom(System.in));
    }
}
