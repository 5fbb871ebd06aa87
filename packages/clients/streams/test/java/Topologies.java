import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.*;
import java.util.function.Consumer;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.*;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.*;
import org.apache.kafka.streams.kstream.*;
import org.apache.kafka.streams.processor.PunctuationType;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.processor.api.*;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.state.*;
import org.apache.kafka.streams.test.TestRecord;

/**
 * The topologies of topologies.ts in Java's TopologyTestDriver.
 *
 * Input: `= NAME CACHE_BYTES`, then its records as `TOPIC KEY VALUE TIMESTAMP`, with - for null. Output: `= NAME`, the
 * description as one line, and for each written record `INPUT_INDEX TOPIC KEY VALUE TIMESTAMP HEADERS`, with bytes in
 * hex.
 */
public class Topologies {
  static final Map<String, Consumer<StreamsBuilder>> ALL = new HashMap<>();
  static final Serde<String> TEXT = Serdes.String();
  static final ValueJoiner<String, String, String> PAIR = (left, right) -> left + "+" + right;
  static final Reducer<String> CONCAT = (sum, value) -> tail(sum + value);
  static final Aggregator<String, String, String> APPEND = (key, value, sum) -> tail(sum + value);

  static String tail(String text) { return text.substring(Math.max(0, text.length() - 12)); }
  static String first(String text) { return text == null ? null : text.substring(0, 1); }
  static String foreign(String text) { return text.startsWith("e") ? null : first(text); }
  static Duration ms(long ms) { return Duration.ofMillis(ms); }
  static KStream<String, String> a(StreamsBuilder b) { return b.stream("a"); }
  static KStream<String, String> b(StreamsBuilder b) { return b.stream("b"); }
  static KTable<String, String> table(StreamsBuilder b, String topic) { return b.table(topic, Consumed.with(TEXT, TEXT)); }
  static KTable<String, String> versioned(StreamsBuilder b, String topic) {
    return b.table(topic, Materialized.as(Stores.persistentVersionedKeyValueStore(topic + "-versions", ms(40))));
  }
  static <V, S extends StateStore> Materialized<String, V, S> as(String name) { return Materialized.<String, V, S>as(name).withKeySerde(TEXT); }
  /** Java's default retention is 1 ms too short for a session that a record can still extend. */
  static <V, S extends StateStore> Materialized<String, V, S> keptFor(String name, long retentionMs) { return Topologies.<V, S>as(name).withRetention(ms(retentionMs)); }
  static <V, S extends StateStore> Materialized<String, V, S> kept(String name) { return Topologies.<V, S>as(name).withRetention(Duration.ofDays(1)); }
  static void out(KStream<String, ?> stream) { stream.mapValues(value -> value == null ? null : value.toString()).to("out"); }
  static void out(KTable<String, ?> table) { out(table.toStream()); }
  static void windows(KTable<Windowed<String>, ?> table, long size) {
    Serde<Windowed<String>> key = size < 0 ? WindowedSerdes.sessionWindowedSerdeFrom(String.class) : WindowedSerdes.timeWindowedSerdeFrom(String.class, size);
    table.toStream().mapValues(value -> value == null ? null : value.toString()).to("out", Produced.with(key, TEXT));
  }
  static TimeWindows tumbling(long grace) { return TimeWindows.ofSizeAndGrace(ms(20), ms(grace)); }
  static TimeWindows hopping() { return TimeWindows.ofSizeAndGrace(ms(16), ms(10)).advanceBy(ms(7)); }
  static SlidingWindows sliding(long grace) { return SlidingWindows.ofTimeDifferenceAndGrace(ms(20), ms(grace)); }
  static SessionWindows sessions(long grace) { return SessionWindows.ofInactivityGapAndGrace(ms(12), ms(grace)); }
  static JoinWindows within(long before, long after, long grace) { return JoinWindows.ofTimeDifferenceAndGrace(ms(before), ms(grace)).after(ms(after)); }
  static StreamJoined<String, String, String> joined() { return StreamJoined.<String, String, String>as("j").withName("j"); }
  static Suppressed<Windowed<?>> closes() { return Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded()).withName("final"); }
  static KGroupedTable<String, String> regrouped(KTable<String, String> table) {
    return table.groupBy((key, value) -> KeyValue.pair(foreign(value), key + value), Grouped.with("groups", TEXT, TEXT));
  }
  static CogroupedKStream<String, String> cogrouped(StreamsBuilder b) {
    return a(b).groupByKey().cogroup(APPEND).cogroup(b(b).groupByKey(), (key, value, sum) -> tail(sum + "/" + value));
  }

  static void stateless() {
    ALL.put("filters", b -> out(a(b).filter((key, value) -> value != null).filterNot((key, value) -> value.startsWith("a")).peek((key, value) -> {})));
    ALL.put("map", b -> out(a(b).map((key, value) -> KeyValue.pair(value, key)).selectKey((key, value) -> first(key))));
    ALL.put("flatMap", b -> out(a(b).flatMapValues(value -> Arrays.asList(value, first(value))).flatMap((key, value) -> List.of(KeyValue.pair(key, value), KeyValue.pair(value, key)))));
    ALL.put("split and merge", b -> {
      var branches = a(b).split(Named.as("by-")).branch((key, value) -> value == null, Branched.as("empty"))
        .branch((key, value) -> "a".equals(key), Branched.as("first")).defaultBranch(Branched.as("otherwise"));
      branches.get("by-empty").to("other");
      out(branches.get("by-first").merge(branches.get("by-otherwise").mapValues(value -> value + "!")).merge(b(b)));
    });
    ALL.put("repartition", b -> out(a(b).selectKey((key, value) -> value).repartition(Repartitioned.as("again"))));
    ALL.put("timestamps from values", b -> out(b.stream("a", Consumed.with(TEXT, TEXT)
      .withTimestampExtractor((record, time) -> record.value() == null ? -1 : record.timestamp() + record.value().toString().length())).groupByKey().count(as("n"))));
  }

  static void aggregations() {
    ALL.put("count", b -> out(a(b).groupByKey().count(as("n"))));
    ALL.put("count with generated names", b -> out(a(b).groupBy((key, value) -> first(value)).count()));
    ALL.put("reduce", b -> out(a(b).groupByKey().reduce(CONCAT)));
    ALL.put("aggregate that deletes", b -> out(a(b).groupByKey().aggregate(() -> "", (key, value, sum) -> value.startsWith("e") ? null : tail(sum + value), as("s"))));
    ALL.put("two aggregations of one grouping", b -> {
      var grouped = a(b).groupBy((key, value) -> first(value), Grouped.as("letters"));
      out(grouped.count(as("n")));
      grouped.reduce(CONCAT, as("s")).toStream().to("other");
    });
    ALL.put("cogroup", b -> out(cogrouped(b).aggregate(() -> "", as("s"))));
    ALL.put("cogroup in windows", b -> windows(cogrouped(b).windowedBy(tumbling(10)).aggregate(() -> "", kept("s")), 20));
    ALL.put("cogroup in sessions", b -> windows(cogrouped(b).windowedBy(sessions(10)).aggregate(() -> "", (key, x, y) -> tail(x + y), kept("s")), -1));
  }

  static void windowed() {
    ALL.put("tumbling", b -> windows(a(b).groupByKey().windowedBy(tumbling(0)).count(as("n")), 20));
    ALL.put("tumbling with grace", b -> windows(a(b).groupBy((key, value) -> first(value)).windowedBy(tumbling(15)).reduce(CONCAT), 20));
    ALL.put("hopping", b -> windows(a(b).groupByKey().windowedBy(hopping()).aggregate(() -> "", APPEND, as("s")), 16));
    ALL.put("sliding", b -> windows(a(b).groupByKey().windowedBy(sliding(0)).aggregate(() -> "", APPEND, as("s")), 20));
    ALL.put("sliding with grace", b -> windows(a(b).groupByKey().windowedBy(sliding(30)).count(as("n")), 20));
    ALL.put("sessions", b -> windows(a(b).groupByKey().windowedBy(sessions(0)).count(keptFor("n", 13)), -1));
    ALL.put("sessions with grace", b -> windows(a(b).groupByKey().windowedBy(sessions(25)).aggregate(() -> "", APPEND, (key, x, y) -> tail(x + y), keptFor("s", 38)), -1));
    ALL.put("final tumbling", b -> windows(a(b).groupByKey().windowedBy(tumbling(5)).emitStrategy(EmitStrategy.onWindowClose()).count(kept("n")), 20));
    ALL.put("final hopping", b -> windows(a(b).groupByKey().windowedBy(hopping()).emitStrategy(EmitStrategy.onWindowClose()).count(kept("n")), 16));
    ALL.put("final sliding", b -> windows(a(b).groupByKey().windowedBy(sliding(5)).emitStrategy(EmitStrategy.onWindowClose()).count(kept("n")), 20));
    ALL.put("final sessions", b -> windows(a(b).groupByKey().windowedBy(sessions(5)).emitStrategy(EmitStrategy.onWindowClose()).count(kept("n")), -1));
    ALL.put("suppressed windows", b -> windows(a(b).groupByKey().windowedBy(tumbling(5)).count(as("n")).suppress(closes()), 20));
    ALL.put("suppressed sessions", b -> windows(a(b).groupByKey().windowedBy(sessions(5)).count(kept("n")).suppress(closes()), -1));
    ALL.put("suppressed table", b -> out(table(b, "a").suppress(Suppressed.untilTimeLimit(ms(25), Suppressed.BufferConfig.unbounded()))));
    ALL.put("suppressed table with a limit", b -> out(table(b, "a").suppress(Suppressed.<String>untilTimeLimit(ms(40), Suppressed.BufferConfig.maxRecords(2)).withName("few"))));
  }

  static void tables() {
    ALL.put("table filter", b -> out(table(b, "a").filter((key, value) -> !value.startsWith("a")).mapValues(Topologies::foreign)));
    ALL.put("stored table filter", b -> out(b.table("a", Topologies.<String, KeyValueStore<Bytes, byte[]>>as("t"))
      .filterNot((key, value) -> value.startsWith("a"), as("f")).mapValues(Topologies::foreign, as("m"))));
    ALL.put("toTable", b -> out(a(b).selectKey((key, value) -> first(value)).toTable(Named.as("t"), as("t"))));
    ALL.put("regrouped count", b -> out(regrouped(table(b, "a")).count(as("n"))));
    ALL.put("regrouped reduce", b -> out(regrouped(table(b, "a").filter((key, value) -> !value.startsWith("b"))).reduce(CONCAT, (sum, value) -> tail(sum + "-" + value))));
    ALL.put("regrouped versions", b -> out(regrouped(versioned(b, "a")).aggregate(() -> "", APPEND, (key, value, sum) -> tail(sum + "-" + value), as("s"))));
    ALL.put("regrouped aggregate", b -> out(regrouped(a(b).groupByKey().aggregate(() -> "", APPEND, as("s"))).count(as("n"))));
    ALL.put("table join", b -> out(table(b, "a").join(table(b, "b"), PAIR)));
    ALL.put("table left join", b -> out(table(b, "a").leftJoin(table(b, "b").filter((key, value) -> !value.startsWith("a")), PAIR, as("j"))));
    ALL.put("table outer join", b -> out(regrouped(table(b, "a").outerJoin(table(b, "b"), PAIR)).count(as("n"))));
    ALL.put("versioned table join", b -> out(versioned(b, "a").leftJoin(versioned(b, "b"), PAIR)));
    ALL.put("foreign key join", b -> out(table(b, "a").join(table(b, "b"), (String value) -> foreign(value), PAIR, TableJoined.as("fk"))));
    ALL.put("foreign key left join", b -> out(table(b, "a").leftJoin(table(b, "b"), (String value) -> foreign(value), PAIR, as("j"))));
  }

  static void joins() {
    ALL.put("stream join", b -> out(a(b).join(b(b), PAIR, within(15, 15, 10), joined())));
    ALL.put("stream left join", b -> out(a(b).leftJoin(b(b), PAIR, within(10, 10, 5), joined())));
    ALL.put("stream outer join", b -> out(a(b).outerJoin(b(b), PAIR, within(8, 8, 0))));
    ALL.put("outer join with later partners", b -> out(a(b).outerJoin(b(b), PAIR, within(0, 20, 5), joined())));
    ALL.put("outer join with earlier partners", b -> out(a(b).outerJoin(b(b), PAIR, within(20, 0, 5), joined())));
    ALL.put("left join of a new key", b -> out(a(b).selectKey((key, value) -> first(value)).leftJoin(b(b), PAIR, within(10, 10, 5))));
    ALL.put("self join", b -> { var a = a(b); out(a.join(a, PAIR, within(10, 10, 0), joined())); });
    ALL.put("lookup", b -> out(a(b).join(table(b, "b"), PAIR)));
    ALL.put("left lookup of a new key", b -> out(a(b).selectKey((key, value) -> first(value)).leftJoin(table(b, "b").mapValues(value -> value + "!"), PAIR, Joined.as("j"))));
    ALL.put("lookup of versions", b -> out(a(b).leftJoin(versioned(b, "b"), PAIR)));
    ALL.put("lookup with grace", b -> out(a(b).join(versioned(b, "b"), PAIR, Joined.<String, String, String>as("j").withGracePeriod(ms(15)))));
    ALL.put("global join", b -> out(a(b).join(b.<String, String>globalTable("b", Consumed.with(TEXT, TEXT)), (key, value) -> first(value), PAIR)));
    ALL.put("global left join", b -> out(a(b).leftJoin(b.<String, String>globalTable("b", Consumed.with(TEXT, TEXT)), (key, value) -> key, PAIR)));
    ALL.put("processor with a timer", b -> {
      b.addStateStore(Stores.keyValueStoreBuilder(Stores.inMemoryKeyValueStore("last"), TEXT, TEXT));
      out(a(b).process(() -> new ContextualProcessor<String, String, String, String>() {
        KeyValueStore<String, String> last;
        public void init(ProcessorContext<String, String> context) {
          super.init(context);
          last = context.getStateStore("last");
          context.schedule(ms(30), PunctuationType.STREAM_TIME, time -> {
            try (var all = last.all()) { all.forEachRemaining(entry -> context.forward(new Record<>(entry.key, entry.value, time))); }
          });
        }
        public void process(Record<String, String> record) {
          if (record.key() == null) return;
          context().forward(record.withValue(last.get(record.key())));
          last.put(record.key(), record.value());
        }
      }, "last"));
    });
  }

  static String hex(byte[] bytes) { return bytes == null ? "-" : HexFormat.of().formatHex(bytes); }
  static String orNull(String text) { return text.equals("-") ? null : text; }

  static void run(String name, String cacheBytes, List<String> lines, StringBuilder out) throws Exception {
    Properties settings = new Properties();
    settings.putAll(Map.of("application.id", "test", "statestore.cache.max.bytes", cacheBytes,
      "default.key.serde", Serdes.StringSerde.class, "default.value.serde", Serdes.StringSerde.class,
      "state.dir", java.nio.file.Files.createTempDirectory(java.nio.file.Path.of(System.getenv("STATE_DIR")), "state").toString(),
      "__emit.interval.ms.kstreams.outer.join.spurious.results.fix__", 0L, "__emit.interval.ms.kstreams.windowed.aggregation__", 0L));
    StreamsBuilder builder = new StreamsBuilder();
    ALL.get(name).accept(builder);
    Topology topology = builder.build();
    out.append("= " + name + "\n" + topology.describe().toString().replace("\n", "|") + "\n");
    try (TopologyTestDriver driver = new TopologyTestDriver(topology, settings, Instant.EPOCH)) {
      var field = TopologyTestDriver.class.getDeclaredField("outputRecordsByTopic");
      field.setAccessible(true);
      @SuppressWarnings("unchecked")
      var written = (Map<String, Queue<org.apache.kafka.clients.producer.ProducerRecord<byte[], byte[]>>>) field.get(driver);
      for (int index = 0; index < lines.size(); index++) {
        String[] parts = lines.get(index).split(" ");
        var headers = new RecordHeaders();
        if (index % 3 == 0) headers.add("n", Integer.toString(index).getBytes(StandardCharsets.UTF_8));
        driver.createInputTopic(parts[0], TEXT.serializer(), TEXT.serializer())
          .pipeInput(new TestRecord<>(orNull(parts[1]), orNull(parts[2]), headers, Long.parseLong(parts[3])));
        for (var queue : written.values()) for (var record = queue.poll(); record != null; record = queue.poll()) {
          out.append(index + " " + record.topic() + " " + hex(record.key()) + " " + hex(record.value()) + " " + (record.timestamp() == null ? 0 : record.timestamp()) + " ");
          for (Header header : record.headers()) out.append(header.key() + ":" + hex(header.value()) + ",");
          out.append("\n");
        }
      }
    }
  }

  public static void main(String[] args) throws Exception {
    stateless(); aggregations(); windowed(); tables(); joins();
    StringBuilder out = new StringBuilder();
    for (String block : new String(System.in.readAllBytes(), StandardCharsets.UTF_8).split("(?m)^= ")) {
      if (block.isEmpty()) continue;
      List<String> lines = block.lines().toList();
      int space = lines.get(0).lastIndexOf(' ');
      run(lines.get(0).substring(0, space), lines.get(0).substring(space + 1), lines.subList(1, lines.size()), out);
    }
    System.out.print(out);
  }
}
