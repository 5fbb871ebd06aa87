import com.fasterxml.jackson.databind.ObjectMapper;
import java.lang.reflect.Proxy;
import java.nio.file.*;
import java.util.*;
import org.apache.kafka.connect.file.FileStreamSourceTask;
import org.apache.kafka.connect.source.*;
import org.apache.kafka.connect.storage.OffsetStorageReader;

/** Writes the input to a file, and prints what the file source reads from each position before the last line break. */
public class FileLines {
    public static void main(String[] args) throws Exception {
        byte[] content = System.in.readAllBytes();
        Path file = Files.write(Files.createTempFile("lines", ".txt"), content);
        for (long position = 0; position <= new String(content).lastIndexOf('\n'); position++) {
            FileStreamSourceTask task = new FileStreamSourceTask();
            task.initialize(returning(SourceTaskContext.class, returning(OffsetStorageReader.class, Map.of("position", position))));
            task.start(Map.of("file", file.toString(), "topic", "t"));
            List<Object> shown = new ArrayList<>();
            for (SourceRecord record : task.poll())
                shown.add(List.of(record.sourcePartition().keySet(), record.sourceOffset(), record.valueSchema().type().getName(), record.value()));
            System.out.println(new ObjectMapper().writeValueAsString(shown));
            task.stop();
        }
        Files.delete(file);
    }

    static <T> T returning(Class<T> type, Object result) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> result));
    }
}
