import com.fasterxml.jackson.databind.*;
import java.io.*;
import java.nio.charset.StandardCharsets;
import java.text.SimpleDateFormat;
import java.util.*;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.data.*;
import org.apache.kafka.connect.json.JsonConverter;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.storage.*;
import org.apache.kafka.connect.transforms.Transformation;
import org.apache.kafka.connect.transforms.predicates.Predicate;
import org.apache.kafka.common.record.TimestampType;

/**
 * Runs each case of the input, which is a line of JSON, and prints a line with its result. run-case.ts does the same
 * with our plugins.
 */
@SuppressWarnings({"unchecked", "rawtypes"})
public class Plugins {
    static final ObjectMapper MAPPER = new ObjectMapper();
    static final JsonConverter EXACT = new JsonConverter();

    public static void main(String[] args) throws Exception {
        TimeZone.setDefault(TimeZone.getTimeZone("UTC"));
        Locale.setDefault(Locale.US);
        EXACT.configure(Map.of("decimal.format", "numeric", "replace.null.with.default", "false"), false);
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        PrintStream output = new PrintStream(System.out, true, StandardCharsets.UTF_8);
        for (String line; (line = input.readLine()) != null; ) {
            String result;
            try {
                JsonNode one = MAPPER.readTree(line);
                result = one.has("record") ? transform(one) : one.has("zone") ? date(one) : convert(one);
            } catch (Exception e) {
                result = "error";
            }
            output.println(result);
        }
    }

    static Object create(JsonNode plugin) throws Exception {
        Object created = Class.forName("org.apache.kafka.connect." + plugin.get(0).asText()).getConstructor().newInstance();
        Map<String, Object> properties = new HashMap<>(MAPPER.convertValue(plugin.get(1), Map.class));
        if (created instanceof HeaderConverter) properties.put("converter.type", "header");
        ((org.apache.kafka.common.Configurable) created).configure(properties);
        return created;
    }

    static String convert(JsonNode one) throws Exception {
        SchemaAndValue data = ((HeaderConverter) create(one.get("from"))).toConnectHeader("t", "h", bytes(one.get("input")));
        if (data == null) data = SchemaAndValue.NULL;
        return shown(((HeaderConverter) create(one.get("to"))).fromConnectHeader("t", "h", data.schema(), data.value()));
    }

    static String transform(JsonNode one) throws Exception {
        JsonNode given = one.get("record");
        SchemaAndValue key = EXACT.toConnectData("t", bytes(given.get("key"))), value = EXACT.toConnectData("t", bytes(given.get("value")));
        String topic = given.get("topic").asText();
        ConnectRecord record = given.has("isSource")
            ? new SourceRecord(null, null, topic, null, key.schema(), key.value(), value.schema(), value.value())
            : new SinkRecord(topic, 3, key.schema(), key.value(), value.schema(), value.value(), 42, 1767225599123L, TimestampType.CREATE_TIME);
        record.headers().addString("old", "a").addInt("other", 1).addString("old", "b");
        for (JsonNode plugin : one.get("chain")) {
            Object stage = create(plugin);
            if (stage instanceof Predicate predicate) return String.valueOf(predicate.test(record));
            record = ((Transformation) stage).apply(record);
            if (record == null) return "dropped";
        }
        StringBuilder text = new StringBuilder(record.topic() + " " + exact(record.keySchema(), record.key()) + " " + exact(record.valueSchema(), record.value()));
        for (var header : record.headers())
            text.append(" " + header.key() + "=" + shown(new SimpleHeaderConverter().fromConnectHeader("t", "h", header.schema(), header.value())));
        return text.toString();
    }

    static String date(JsonNode one) throws Exception {
        SimpleDateFormat format = new SimpleDateFormat(one.get("pattern").asText());
        format.setTimeZone(TimeZone.getTimeZone(one.get("zone").asText()));
        format.set2DigitYearStart(new java.util.Date(-757382400000L));
        JsonNode time = one.get("time");
        return time.isNumber() ? format.format(new java.util.Date(time.asLong())) : String.valueOf(format.parse(time.asText()).getTime());
    }

    static String exact(Schema schema, Object value) {
        return shown(EXACT.fromConnectData("t", schema, value));
    }

    static byte[] bytes(JsonNode text) {
        if (text == null || text.isNull()) return null;
        return text.asText().startsWith("hex:") ? HexFormat.of().parseHex(text.asText().substring(4)) : text.asText().getBytes(StandardCharsets.UTF_8);
    }

    static String shown(byte[] bytes) {
        if (bytes == null) return "none";
        StringBuilder text = new StringBuilder();
        for (byte part : bytes) text.append(part >= 32 && part < 127 ? String.valueOf((char) part) : String.format("%%%02x", part));
        return text.toString();
    }
}
