import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.*;
import java.nio.charset.StandardCharsets;
import java.util.*;
import java.util.regex.Pattern;

/**
 * Prints a line of JSON for each line of the input, which is a JSON array of a pattern, a replacement and texts. For
 * each text, it has whether all of it matches, the text with all matches replaced, and its parts between the matches.
 */
public class JavaRegex {
    public static void main(String[] args) throws Exception {
        ObjectMapper mapper = new ObjectMapper();
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        PrintStream output = new PrintStream(System.out, false, StandardCharsets.UTF_8);
        for (String line; (line = input.readLine()) != null; ) {
            String[] parts = mapper.readValue(line, String[].class);
            try {
                Pattern pattern = Pattern.compile(parts[0]);
                List<String> results = new ArrayList<>();
                for (String text : Arrays.copyOfRange(parts, 2, parts.length)) {
                    String whole = pattern.matcher(text).matches() ? "=" : "";
                    results.add(whole + pattern.matcher(text).replaceAll(parts[1]) + " " + pattern.split(text).length);
                }
                output.println(mapper.writeValueAsString(results));
            } catch (RuntimeException e) {
                output.println("null");
            }
        }
        output.flush();
    }
}
