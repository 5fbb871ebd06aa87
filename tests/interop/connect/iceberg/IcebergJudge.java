import com.fasterxml.jackson.databind.*;
import java.io.*;
import java.math.BigDecimal;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.*;
import java.util.*;
import org.apache.hadoop.conf.Configuration;
import org.apache.iceberg.*;
import org.apache.iceberg.catalog.*;
import org.apache.iceberg.data.*;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.data.parquet.GenericParquetWriter;
import org.apache.iceberg.expressions.*;
import org.apache.iceberg.hadoop.HadoopTables;
import org.apache.iceberg.io.DataWriter;
import org.apache.iceberg.parquet.Parquet;
import org.apache.iceberg.rest.*;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.util.*;
import org.eclipse.jetty.ee10.servlet.*;
import org.eclipse.jetty.server.Server;

/**
 * Serves Iceberg's REST catalog on loopback, and reads or changes tables with Iceberg's library. The arguments are the
 * port and the warehouse. Each line of the input and of the output is JSON; judges.ts describes it.
 */
public class IcebergJudge {
  static Catalog catalog;

  public static void main(String[] args) throws Exception {
    var properties = Map.of("type", "jdbc", "uri", "jdbc:sqlite::memory:", "clients", "1", "jdbc.schema-version", "V1", "warehouse", "file:" + args[1]);
    catalog = CatalogUtil.buildIcebergCatalog("test", properties, new Configuration());
    var handler = new ServletContextHandler();
    handler.addServlet(new ServletHolder(new RESTCatalogServlet(new RESTCatalogAdapter(catalog))), "/*");
    var server = new Server(new InetSocketAddress("127.0.0.1", Integer.parseInt(args[0])));
    server.setHandler(handler);
    server.start();

    var json = new ObjectMapper();
    var input = new BufferedReader(new InputStreamReader(System.in, "UTF-8"));
    var output = new PrintStream(System.out, true, "UTF-8");
    for (String line; (line = input.readLine()) != null; ) {
      try {
        output.println(json.writeValueAsString(Map.of("result", run(json.readTree(line)))));
      } catch (Throwable error) {
        error.printStackTrace();
        output.println(json.writeValueAsString(Map.of("error", error.toString())));
      }
    }
    System.exit(0);
  }

  static Object run(JsonNode request) throws Exception {
    String action = request.get("action").asText(), name = request.path("table").asText();
    if (action.equals("ping")) return true;
    if (action.equals("drop")) return catalog.dropTable(TableIdentifier.parse(name), true);
    Table table = name.startsWith("/") ? new HadoopTables().load(name) : catalog.loadTable(TableIdentifier.parse(name));
    switch (action) {
      case "locate": return ((BaseTable) table).operations().current().metadataFileLocation();
      case "schema": return table.schema().asStruct() + " " + table.spec();
      case "read": return read(table, request);
      case "compact": compact(table); return true;
      case "rename": table.updateSchema().renameColumn(request.get("from").asText(), request.get("to").asText()).commit(); return true;
      case "partition": table.updateSpec().addField(Expressions.bucket(request.get("column").asText(), 2)).commit(); return true;
      default: throw new IllegalArgumentException(action);
    }
  }

  static List<Object> read(Table table, JsonNode request) throws IOException {
    var scan = IcebergGenerics.read(table);
    if (request.has("branch")) scan = scan.useSnapshot(table.snapshot(request.get("branch").asText()).snapshotId());
    if (request.has("filter")) {
      JsonNode filter = request.get("filter"), literal = filter.get(2);
      var operation = Map.of("=", "EQ", "<=", "LT_EQ", ">=", "GT_EQ").get(filter.get(1).asText());
      Object value = literal.isNumber() ? literal.numberValue() : literal.asText();
      scan = scan.where(Expressions.predicate(Expression.Operation.valueOf(operation), filter.get(0).asText(), value));
    }
    var rows = new ArrayList<>();
    try (var records = scan.build()) {
      for (Record record : records) rows.add(plain(record));
    }
    return rows;
  }

  /** Rewrites all data files and manifests, and expires all other snapshots. Like Spark, it leaves the delete files. */
  static void compact(Table table) throws IOException {
    long start = table.currentSnapshot().snapshotId();
    var rewrite = table.newRewrite().validateFromSnapshot(start);
    for (var task : table.newScan().useSnapshot(start).planFiles()) rewrite.deleteFile(task.file());

    var writers = new HashMap<PartitionKey, DataWriter<Record>>();
    for (Record record : IcebergGenerics.read(table).build()) {
      var key = new PartitionKey(table.spec(), table.schema());
      key.partition(new InternalRecordWrapper(table.schema().asStruct()).wrap(record));
      if (!writers.containsKey(key)) {
        var file = table.io().newOutputFile(table.location() + "/data/java-" + UUID.randomUUID() + ".parquet");
        writers.put(key, Parquet.writeData(file).forTable(table).withPartition(key).createWriterFunc(GenericParquetWriter::create).build());
      }
      writers.get(key).write(record);
    }
    for (var writer : writers.values()) {
      writer.close();
      rewrite.addFile(writer.toDataFile());
    }

    rewrite.commit();
    table.rewriteManifests().clusterBy(file -> 0).commit();
    table.expireSnapshots().expireOlderThan(Long.MAX_VALUE).commit();
  }

  static Object plain(Object value) {
    if (value == null || value instanceof Boolean) return value;
    if (value instanceof Record record) {
      var fields = new LinkedHashMap<String, Object>();
      for (Types.NestedField field : record.struct().fields()) fields.put(field.name(), plain(record.getField(field.name())));
      return fields;
    }
    if (value instanceof Collection<?> items) return items.stream().map(IcebergJudge::plain).toList();
    if (value instanceof Map<?, ?> map) return plain(map.entrySet());
    if (value instanceof Map.Entry<?, ?> entry) return plain(Arrays.asList(entry.getKey(), entry.getValue()));
    if (value instanceof Float || value instanceof Double) return ((Number) value).doubleValue();
    if (value instanceof BigDecimal decimal) return decimal.toPlainString();
    if (value instanceof ByteBuffer bytes) return HexFormat.of().formatHex(ByteBuffers.toByteArray(bytes));
    if (value instanceof LocalDate date) return plain(date.toEpochDay());
    if (value instanceof LocalTime time) return plain(DateTimeUtil.microsFromTime(time));
    if (value instanceof LocalDateTime time) return plain(DateTimeUtil.microsFromTimestamp(time));
    if (value instanceof OffsetDateTime time) return plain(DateTimeUtil.microsFromTimestamptz(time));
    return value.toString();
  }
}
