import io.aiven.kafka.tieredstorage.storage.*;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URL;
import java.util.Map;

/**
 * Stands in for the S3 backend of Aiven's plugin, which is not on Maven Central. It makes the same requests, with parts
 * of 25 MiB, but without the SDK of AWS, signatures and checksums. So it costs the JVM less than the real backend does.
 */
public class HttpStorage implements StorageBackend {
    private static final int PART_SIZE = 25 << 20;
    private String bucketUrl;

    @Override
    public void configure(Map<String, ?> configs) {
        bucketUrl = (String) configs.get("bucket.url");
        System.setProperty("http.maxConnections", "64");
    }

    @Override
    public long upload(InputStream in, ObjectKey key) throws StorageBackendException {
        try {
            // A small object gets a small array.
            byte[] part = in.readNBytes(PART_SIZE);
            int size = part.length;
            if (size < PART_SIZE) {
                send("PUT", key.value(), part, size);
                return size;
            }
            String upload = key.value() + "?uploadId=" + send("POST", key.value() + "?uploads", part, 0).replaceAll("<.*?>", "");
            long total = 0;
            for (int number = 1; size > 0; number++, size = in.readNBytes(part, 0, PART_SIZE)) {
                send("PUT", upload + "&partNumber=" + number, part, size);
                total += size;
            }
            send("POST", upload, part, 0);
            return total;
        } catch (IOException e) {
            throw new StorageBackendException("cannot store " + key, e);
        }
    }

    @Override
    public InputStream fetch(ObjectKey key) throws StorageBackendException {
        return get(key, null);
    }

    @Override
    public InputStream fetch(ObjectKey key, BytesRange range) throws StorageBackendException {
        return range.isEmpty() ? InputStream.nullInputStream() : get(key, "bytes=" + range.firstPosition() + "-" + range.lastPosition());
    }

    @Override
    public void delete(ObjectKey key) throws StorageBackendException {
        try {
            open("DELETE", key.value()).getInputStream().close();
        } catch (IOException e) {
            throw new StorageBackendException("cannot delete " + key, e);
        }
    }

    private InputStream get(ObjectKey key, String range) throws StorageBackendException {
        try {
            HttpURLConnection connection = open("GET", key.value());
            if (range != null) connection.setRequestProperty("Range", range);
            if (connection.getResponseCode() == 404) throw new KeyNotFoundException(this, key);
            return connection.getInputStream();
        } catch (IOException e) {
            throw new StorageBackendException("cannot read " + key, e);
        }
    }

    private String send(String method, String path, byte[] body, int size) throws IOException {
        HttpURLConnection connection = open(method, path);
        connection.setDoOutput(true);
        connection.setFixedLengthStreamingMode(size);
        try (var out = connection.getOutputStream()) {
            out.write(body, 0, size);
        }
        try (InputStream in = connection.getInputStream()) {
            return new String(in.readAllBytes());
        }
    }

    private HttpURLConnection open(String method, String path) throws IOException {
        HttpURLConnection connection = (HttpURLConnection) new URL(bucketUrl + "/" + path).openConnection();
        connection.setRequestMethod(method);
        return connection;
    }
}
