import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.*;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.*;
import java.util.regex.Pattern;

/** Prints a line for each line of the input, which is a JSON array: a decimal, or a pattern with a replacement and texts. */
public class JavaBasics {
    public static void main(String[] args) throws Exception {
        ObjectMapper mapper = new ObjectMapper();
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        PrintStream output = new PrintStream(System.out, true, StandardCharsets.UTF_8);
        for (String line; (line = input.readLine()) != null; ) {
            String[] parts = mapper.readValue(line, String[].class);
            try {
                output.println(parts.length == 1 ? decimal(new BigDecimal(parts[0])) : pattern(parts));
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

    static String pattern(String[] parts) {
        Pattern pattern = Pattern.compile(parts[0]);
        StringJoiner results = new StringJoiner(" ");
        for (int i = 2; i < parts.length; i++) {
            var matcher = pattern.matcher(parts[i]);
            results.add((matcher.matches() ? "=" : "") + (matcher.reset().find() ? matcher.replaceFirst(parts[1]).replace("\n", "|") : "-"));
        }
        return results.toString();
    }
}
