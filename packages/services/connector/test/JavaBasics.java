import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.*;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.*;

/** Prints a line for each line of the input, which is a JSON array with a decimal. */
public class JavaBasics {
    public static void main(String[] args) throws Exception {
        ObjectMapper mapper = new ObjectMapper();
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        PrintStream output = new PrintStream(System.out, true, StandardCharsets.UTF_8);
        for (String line; (line = input.readLine()) != null; ) {
            String[] parts = mapper.readValue(line, String[].class);
            try {
                output.println(decimal(new BigDecimal(parts[0])));
            } catch (RuntimeException e) {
                output.println("error");
            }
        }
    }

    static String decimal(BigDecimal value) {
        String rescaled;
        try {
            rescaled = value.setScale(2).toString();
        } catch (ArithmeticException e) {
            rescaled = "inexact";
        }
        return value + " " + value.toPlainString() + " " + value.scale() + " " + HexFormat.of().formatHex(value.unscaledValue().toByteArray()) + " " + rescaled;
    }
}
