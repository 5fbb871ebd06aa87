import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import javax.security.auth.x500.X500Principal;
import org.apache.kafka.common.security.ssl.SslPrincipalMapper;

/**
 * Writes a line per line of input: for `name X`, the encoding and the text of an X.500 name; for `map RULES\tX`, what
 * Kafka maps X to.
 */
public class PrincipalOracle {
    public static void main(String[] args) throws Exception {
        var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        var output = new java.io.PrintStream(System.out, true, StandardCharsets.UTF_8);
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            if (line.startsWith("name ")) {
                // Encoding sorts the attributes that belong together.
                var name = new X500Principal(new X500Principal(line.substring(5)).getEncoded());
                output.println(HexFormat.of().formatHex(name.getEncoded()) + "\t" + name.getName());
            } else {
                var parts = line.substring(4).split("\t", 2);
                output.println(map(parts[0], parts[1]));
            }
        }
    }

    private static String map(String rules, String name) {
        SslPrincipalMapper mapper;
        try {
            mapper = SslPrincipalMapper.fromRules(rules);
        } catch (IllegalArgumentException e) {
            return "invalid";
        }
        try {
            return "=" + mapper.getName(name);
        } catch (java.io.IOException e) {
            return "none";
        }
    }
}
