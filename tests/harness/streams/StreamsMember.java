import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.CloseOptions;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.EmitStrategy;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.JoinWindows;
import org.apache.kafka.streams.kstream.Joined;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.KTable;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.kstream.SessionWindows;
import org.apache.kafka.streams.kstream.StreamJoined;
import org.apache.kafka.streams.kstream.Suppressed;
import org.apache.kafka.streams.kstream.TableJoined;
import org.apache.kafka.streams.kstream.TimeWindows;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.state.Stores;
import org.apache.kafka.streams.state.WindowStore;

/**
 * Runs the topologies of topologies.ts with Java's library. It is controlled like main.ts; options with a dot are
 * properties of Kafka Streams.
 */
public class StreamsMember {
  public record Person(long id, String name, String email, String creditCard, String city, String state, long dateTime, String extra) {}
  public record Auction(long id, String itemName, String description, long initialBid, long reserve, long dateTime, long expires, long seller, int category, String extra) {}
  public record Bid(long auction, long bidder, long price, long dateTime, String extra) {}
  public record Offer(String name, String city, String state, long auction) {}
  public record HotItem(String auction, long bids) {}

  static final ObjectMapper JSON = new ObjectMapper();
  static final Serde<String> TEXT = Serdes.String();
  static final Serde<Long> LONG = Serdes.Long();
  static final Serde<Bid> BID = json(Bid.class);
  static final Duration TEN_SECONDS = Duration.ofSeconds(10);
  static final Duration GRACE = Duration.ofMinutes(1);

  public static void main(String[] args) throws Exception {
    var lines = new BufferedReader(new InputStreamReader(System.in));
    KafkaStreams streams = null;
    System.out.println("READY");
    for (String line; (line = lines.readLine()) != null; ) {
      if (line.startsWith("start ")) streams = start(line);
      else streams.close(CloseOptions.groupMembershipOperation(CloseOptions.GroupMembershipOperation.LEAVE_GROUP));
      System.out.println("RESULT {}");
    }
    System.exit(0);
  }

  static KafkaStreams start(String line) throws InterruptedException {
    Map<String, String> options = new HashMap<>();
    for (String word : line.substring(6).split(" ")) options.put(word.split("=")[0], word.split("=")[1]);
    var properties = new Properties();
    properties.put("application.id", options.get("applicationId"));
    properties.put("bootstrap.servers", options.get("bootstrapServers"));
    properties.put("state.dir", options.get("stateDirectory"));
    properties.put("processing.guarantee", "exactly_once_v2");
    options.forEach((name, value) -> {
      if (name.contains(".")) properties.put(name, value);
    });
    var app = new StreamsBuilder();
    build(app, options.get("topology"), options.get("input"), options.get("output"));
    var streams = new KafkaStreams(app.build(), properties);
    streams.setStateListener((state, before) -> {
      if (state == KafkaStreams.State.ERROR) Runtime.getRuntime().halt(1);
    });
    streams.start();
    // A member is also running between joining and its first assignment, and gets its tasks a moment before it leaves
    // that state.
    for (int times = 0; times < 3; times = runsTasks(streams) ? times + 1 : 0) Thread.sleep(10);
    return streams;
  }

  static boolean runsTasks(KafkaStreams streams) {
    return streams.state() == KafkaStreams.State.RUNNING
        && streams.metadataForLocalThreads().stream().allMatch(thread -> !thread.activeTasks().isEmpty());
  }

  static void build(StreamsBuilder app, String topology, String input, String output) {
    switch (topology) {
      case "map" -> texts(app, input).mapValues(value -> value.toUpperCase()).to(output, Produced.with(TEXT, TEXT));
      case "count" -> texts(app, input).groupByKey().count(store("counts", LONG)).toStream().to(output, Produced.with(TEXT, LONG));
      case "table" -> app.table(input, Consumed.with(TEXT, TEXT), store("values", TEXT));
      case "long-tail" -> texts(app, input).mapValues(StreamsMember::afterLongTail).to(output, Produced.with(TEXT, TEXT));
      case "slow" -> texts(app, input).mapValues(StreamsMember::afterTenMs).to(output, Produced.with(TEXT, TEXT));
      case "q0" -> bids(app, input).to(output, Produced.with(TEXT, BID));
      case "q3" -> localItems(app, input, output);
      case "q5" -> hotItems(app, input, output);
      case "q7" -> bids(app, input)
          .groupBy((auction, bid) -> "all", Grouped.with("all", TEXT, BID))
          .windowedBy(TimeWindows.ofSizeAndGrace(TEN_SECONDS, GRACE))
          .reduce((a, b) -> b.price() > a.price() ? b : a, store("highest", BID))
          .toStream((window, bid) -> String.valueOf(window.window().start()))
          .to(output, Produced.with(TEXT, BID));
      case "q11" -> bids(app, input)
          .groupBy((auction, bid) -> String.valueOf(bid.bidder()), Grouped.with("bidders", TEXT, BID))
          .windowedBy(SessionWindows.ofInactivityGapAndGrace(TEN_SECONDS, GRACE))
          .count(store("sessions", LONG))
          .toStream((session, count) -> session.key() + "@" + session.window().start() + "-" + session.window().end())
          .to(output, Produced.with(TEXT, LONG));
      case "cards" -> cards(app, input, output);
      case "shop" -> shop(app, input, output);
      default -> throw new IllegalArgumentException(topology);
    }
  }

  static void localItems(StreamsBuilder app, String input, String output) {
    Serde<Person> person = json(Person.class);
    Serde<Auction> auction = json(Auction.class);
    Set<String> states = Set.of("OR", "ID", "CA");
    KTable<String, Person> sellers = app.table(input + "-persons", Consumed.with(TEXT, person), store("persons", person));
    app.stream(input + "-auctions", Consumed.with(TEXT, auction))
        .filter((id, item) -> item.category() == 10)
        .selectKey((id, item) -> String.valueOf(item.seller()))
        .join(sellers, (item, seller) -> new Offer(seller.name(), seller.city(), seller.state(), item.id()), Joined.with(TEXT, auction, person, "sellers"))
        .filter((seller, offer) -> states.contains(offer.state()))
        .to(output, Produced.with(TEXT, json(Offer.class)));
  }

  static void hotItems(StreamsBuilder app, String input, String output) {
    Serde<HotItem> item = json(HotItem.class);
    bids(app, input)
        .groupByKey()
        .windowedBy(TimeWindows.ofSizeWithNoGrace(TEN_SECONDS).advanceBy(Duration.ofSeconds(2)))
        .count(store("bids", LONG))
        .toStream()
        .map((window, bids) -> KeyValue.pair(String.valueOf(window.window().start()), new HotItem(window.key(), bids)))
        .groupByKey(Grouped.with("windows", TEXT, item))
        .reduce((a, b) -> b.bids() > a.bids() ? b : a, store("hottest", item))
        .toStream()
        .to(output, Produced.with(TEXT, item));
  }

  static void cards(StreamsBuilder app, String input, String output) {
    var second = Duration.ofSeconds(1);
    var payments = texts(app, input);
    var groups = payments.groupByKey();
    for (int index = 0; index < 40; index++) {
      String prefix = index + "@";
      groups.windowedBy(TimeWindows.ofSizeWithNoGrace(second))
          .emitStrategy(EmitStrategy.onWindowClose())
          .count(StreamsMember.<Long, WindowStore<Bytes, byte[]>>store("payments-of-a-card-in-a-window-" + index, LONG).withRetention(Duration.ofHours(1)))
          .toStream((window, count) -> prefix + window.window().start())
          .to(output, Produced.with(TEXT, LONG));
    }

    groups.windowedBy(SessionWindows.ofInactivityGapWithNoGrace(second)).count(store("visits", LONG));
    payments.leftJoin(texts(app, input + "-refunds"), (payment, refund) -> payment, JoinWindows.ofTimeDifferenceWithNoGrace(second),
        StreamJoined.with(TEXT, TEXT, TEXT).withStoreName("refunded").withName("refunded"));
    KTable<String, String> limits = app.table(input + "-limits", Consumed.with(TEXT, TEXT),
        Materialized.<String, String>as(Stores.persistentVersionedKeyValueStore("limits", Duration.ofHours(1))).withKeySerde(TEXT).withValueSerde(TEXT));
    payments.join(limits, (payment, limit) -> payment, Joined.with(TEXT, TEXT, TEXT, "limited", second));
  }

  static void shop(StreamsBuilder app, String input, String output) {
    KTable<String, String> customers = app.table(input + "-customers", Consumed.with(TEXT, TEXT), store("customers", TEXT));
    KTable<String, String> orders = app.table(input + "-orders", Consumed.with(TEXT, TEXT), store("orders", TEXT));
    orders
        .leftJoin(customers, (String order) -> order.split(":")[0], (order, name) -> order + ":" + name, TableJoined.as("invoices"))
        .toStream()
        .to(output + "-invoices", Produced.with(TEXT, TEXT));
    KTable<String, Long> open = orders
        .groupBy((id, order) -> KeyValue.pair(order.split(":")[0], id), Grouped.with("buyers", TEXT, TEXT))
        .count(store("open", LONG));
    open.toStream().to(output + "-open", Produced.with(TEXT, LONG));
    KStream<String, String> clicks = texts(app, input + "-clicks");
    clicks.selectKey((user, page) -> page).leftJoin(open, (page, count) -> page, Joined.with(TEXT, TEXT, LONG, "visits"));
    clicks
        .groupBy((user, page) -> page, Grouped.with("pages", TEXT, TEXT))
        .windowedBy(TimeWindows.ofSizeAndGrace(Duration.ofSeconds(7), TEN_SECONDS))
        .count(store("views", LONG))
        .suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded()).withName("final"))
        .toStream((window, count) -> window.key() + "@" + window.window().start())
        .to(output + "-views", Produced.with(TEXT, LONG));
  }

  static KStream<String, String> texts(StreamsBuilder app, String topic) {
    return app.stream(topic, Consumed.with(TEXT, TEXT));
  }

  static KStream<String, Bid> bids(StreamsBuilder app, String input) {
    return app.stream(input + "-bids", Consumed.with(TEXT, BID));
  }

  static <V, S extends StateStore> Materialized<String, V, S> store(String name, Serde<V> value) {
    return Materialized.<String, V, S>as(name).withKeySerde(TEXT).withValueSerde(value);
  }

  static final AtomicLong CALLS = new AtomicLong();

  static String afterLongTail(String value) {
    try {
      Thread.sleep(CALLS.incrementAndGet() % 1000 == 0 ? 1000 : 20);
    } catch (InterruptedException error) {
      throw new IllegalStateException(error);
    }
    return value;
  }

  static String afterTenMs(String value) {
    try {
      Thread.sleep(10);
    } catch (InterruptedException error) {
      throw new IllegalStateException(error);
    }
    return value;
  }

  static <T> Serde<T> json(Class<T> type) {
    var reader = JSON.readerFor(type);
    var writer = JSON.writerFor(type);
    return Serdes.serdeFrom(
        (topic, value) -> {
          try {
            return value == null ? null : writer.writeValueAsBytes(value);
          } catch (IOException error) {
            throw new UncheckedIOException(error);
          }
        },
        (topic, bytes) -> {
          try {
            return bytes == null ? null : reader.<T>readValue(bytes);
          } catch (IOException error) {
            throw new UncheckedIOException(error);
          }
        });
  }
}
