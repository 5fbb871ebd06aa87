import java.util.HexFormat;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.MetricsData;
import org.apache.kafka.shaded.io.opentelemetry.proto.trace.v1.TracesData;

/** Prints a TracesData and a MetricsData message, given in hexadecimal, as text. */
public class OtlpText {
    public static void main(String[] args) throws Exception {
        HexFormat hex = HexFormat.of();
        System.out.print(TracesData.parseFrom(hex.parseHex(args[0])));
        System.out.print(MetricsData.parseFrom(hex.parseHex(args[1])));
    }
}
