import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.log.remote.storage.*;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager.IndexType;

/**
 * Each argument is a directory with the files of a segment, and with the settings of the plugin for two stores. The
 * plugin reads the segment from the store that Skarab has written, copies it to the other store, and prints its custom
 * metadata.
 */
public class PluginExchange {
    public static void main(String[] args) throws Exception {
        for (String name : args) {
            Path directory = Path.of(name);
            String[] fields = Files.readString(directory.resolve("segment")).split(" ");
            byte[] log = Files.readAllBytes(directory.resolve("log"));
            var partition = new TopicIdPartition(Uuid.fromString(fields[1]), Integer.parseInt(fields[2]), fields[0]);
            var id = new RemoteLogSegmentId(partition, Uuid.fromString(fields[3]));
            long start = Long.parseLong(fields[4]);
            var segment = new RemoteLogSegmentMetadata(id, start, start + 9, 1, 1, 1, log.length, Map.of(0, start));
            var custom = new RemoteLogSegmentMetadata.CustomMetadata(HexFormat.of().parseHex(fields[5]));
            var finished = new RemoteLogSegmentMetadataUpdate(id, 1, Optional.of(custom), RemoteLogSegmentState.COPY_SEGMENT_FINISHED, 1);
            try (RemoteStorageManager plugin = open(directory.resolve("ours.properties"))) {
                read(plugin, segment.createWithUpdates(finished), directory, log);
            }
            try (RemoteStorageManager plugin = open(directory.resolve("theirs.properties"))) {
                var files = new LogSegmentData(directory.resolve("log"), directory.resolve("offset"), directory.resolve("timestamp"),
                    Optional.of(directory.resolve("transaction")).filter(Files::exists), directory.resolve("producerSnapshot"),
                    ByteBuffer.wrap(Files.readAllBytes(directory.resolve("leaderEpoch"))));
                System.out.println(HexFormat.of().formatHex(plugin.copyLogSegmentData(segment, files).get().value()));
            }
        }
        System.exit(0);
    }

    static RemoteStorageManager open(Path settings) throws Exception {
        var plugin = (RemoteStorageManager) Class.forName("io.aiven.kafka.tieredstorage.RemoteStorageManager").getConstructor().newInstance();
        plugin.configure(Utils.propsToStringMap(Utils.loadProps(settings.toString())));
        return plugin;
    }

    static void read(RemoteStorageManager plugin, RemoteLogSegmentMetadata segment, Path directory, byte[] log) throws Exception {
        expect(directory + " log", log, plugin.fetchLogSegment(segment, 0));
        int middle = log.length / 2;
        expect(directory + " second half", Arrays.copyOfRange(log, middle, log.length), plugin.fetchLogSegment(segment, middle));
        var indexes = Map.of("offset", IndexType.OFFSET, "timestamp", IndexType.TIMESTAMP, "producerSnapshot", IndexType.PRODUCER_SNAPSHOT,
            "leaderEpoch", IndexType.LEADER_EPOCH, "transaction", IndexType.TRANSACTION);
        for (var index : indexes.entrySet()) {
            Path file = directory.resolve(index.getKey());
            if (Files.exists(file)) expect(file.toString(), Files.readAllBytes(file), plugin.fetchIndex(segment, index.getValue()));
        }
    }

    static void expect(String what, byte[] expected, InputStream stream) throws Exception {
        try (stream) {
            if (!Arrays.equals(expected, stream.readAllBytes())) throw new AssertionError(what + " differs");
        }
    }
}
