/**
 * The settings of the source, with Debezium's names and defaults. Settings that only tune Debezium's JVM are ignored.
 */
import { type SettingsOf, setting } from '@skarab/connector';
import { SSL_MODES } from '../connection/tls.ts';
import { ADJUSTMENT_MODES } from './name-adjustment.ts';
import { checkPatterns, splitEntries } from './patterns.ts';
import { unsupportedSettings } from './unsupported-settings.ts';

const OFF = { default: false } as const;
const MISSING = { default: null } as const;
const FAILURE_MODES = ['fail', 'warn', 'skip', 'ignore'] as const;

const patterns = (what: string) =>
  setting.string(`Regular expressions, separated by commas, for ${what}. Each must match a whole name, in any case.`, {
    default: null,
    check: checkPatterns,
  });

const matching = (pattern: RegExp, reason: string) => (text: string) => (pattern.test(text) ? undefined : reason);
const topicPart = matching(
  /^[\w.-]{1,249}$/,
  'Only letters, digits, hyphens, dots and underscores are allowed, and at most 249 of them',
);

const grouped = <Table extends Record<string, object>>(group: string, table: Table): Table =>
  Object.fromEntries(Object.entries(table).map(([name, declared]) => [name, { ...declared, group }])) as Table;

const connection = grouped('Connection', {
  'database.hostname': setting.string('The host of the database.'),
  'database.port': setting.int('The port of the database.', { default: 5432, min: 1, max: 65535 }),
  'database.user': setting.string(
    'The database user. It needs the REPLICATION attribute, and the SELECT privilege on the captured tables.',
  ),
  'database.password': setting.password('The password of the user.', MISSING),
  'database.dbname': setting.string('The database whose changes are read.'),
  'database.sslmode': setting.choice(
    'Whether TLS is used. Only `verify-ca` and `verify-full` check the certificate of the database.',
    SSL_MODES,
    { default: 'prefer' },
  ),
  'database.sslrootcert': setting.string(
    'The file with the trusted CA certificates. Default: the built-in CAs of Node.js.',
    MISSING,
  ),
  'database.sslcert': setting.string('The client certificate file.', MISSING),
  'database.sslkey': setting.string('The client key file, in PEM, PKCS #8 or PKCS #12.', MISSING),
  'database.sslpassword': setting.password('The password of the client key.', MISSING),
  'database.tcpKeepAlive': setting.boolean('Whether to enable TCP keepalive.', { default: true }),
  'database.query.timeout.ms': setting.int(
    'The timeout for a query, or for a stream that receives nothing, after which the task reconnects. 0 disables it.',
    { default: 600_000, min: 0 },
  ),
  'database.initial.statements': setting.string(
    'SQL statements to run on each new connection, except replication connections. Separate them with semicolons, and write `;;` for a literal one.',
    MISSING,
  ),
});

const replication = grouped('Replication', {
  'plugin.name': setting.string(
    'The logical decoding output plugin. Only pgoutput, which is built into PostgreSQL, is supported.',
    {
      default: 'pgoutput',
      check: matching(
        /^pgoutput$/i,
        'Only pgoutput is supported. A slot of another output plugin cannot be read, so also choose a new slot.name',
      ),
    },
  ),
  'slot.name': setting.string('The replication slot. Each connector needs its own.', {
    default: 'debezium',
    check: matching(
      /^[a-z0-9_]{1,63}$/,
      'Valid replication slot name must contain only digits, lowercase characters and underscores with length <= 63',
    ),
  }),
  'slot.failover': setting.boolean(
    'Whether standbys copy the slot, so that the connector can continue after a failover. It needs PostgreSQL 17.',
    OFF,
  ),
  'slot.drop.on.stop': setting.boolean(
    'Whether a task that stops drops its slot. Changes until the next start are then lost, so this is for tests.',
    OFF,
  ),
  'slot.stream.params': setting.string(
    '`origin=none` leaves out changes that were replicated into the database. It needs PostgreSQL 16.',
    {
      default: null,
      check: matching(
        /^(origin\s*=\s*(none|any);?)?$/,
        'The only parameter of pgoutput that can be set is origin=none or origin=any',
      ),
    },
  ),
  'slot.max.retries': setting.int(
    'Multiplied by `slot.retry.delay.ms`, how long a task waits for a slot that another session uses before it starts again.',
    { default: 6, min: 0 },
  ),
  'slot.retry.delay.ms': setting.long('See `slot.max.retries`.', { default: 10_000, min: 0 }),
  'slot.guard.interval.ms': setting.long(
    'How often the connector measures the WAL that the slot retains, and checks the publication and the tables. 0 disables both.',
    { default: 30_000, min: 0 },
  ),
  'slot.guard.warn.bytes': setting.long(
    'The connector warns if the slot retains more WAL than this, or is near `max_slot_wal_keep_size`.',
    { default: 2 ** 30, min: 0 },
  ),
  'offset.mismatch.strategy': setting.choice(
    'What happens if the slot is ahead of the stored offset. With `trust_offset` the task fails. With the others it logs a warning and skips the gap.',
    ['trust_offset', 'trust_slot', 'trust_greater_lsn', 'no_validation'],
    { default: 'trust_offset' },
  ),
  'capture.gap.handling.mode': setting.choice(
    'What happens if a topic lacks changes, such as after its table was replaced or was missing from the publication. With `fail`, the status says so until a snapshot has read the table. With `warn`, the gap is logged and accepted.',
    ['fail', 'warn'],
    { default: 'fail' },
  ),
  'lsn.flush.mode': setting.choice(
    'With `manual`, the connector confirms nothing, and you must advance the slot. The other two modes behave the same.',
    ['connector', 'connector_and_driver', 'manual'],
    MISSING,
  ),
  'flush.lsn.source': setting.boolean('The deprecated way to choose `lsn.flush.mode`: false means `manual`.', {
    default: true,
    importance: 'LOW',
  }),
  'status.update.interval.ms': setting.int(
    'How often the task sends a status update to the database, and stores its offset while no captured table changes.',
    { default: 10_000, min: 1 },
  ),
  'xmin.fetch.interval.ms': setting.long(
    "How often the slot's `catalog_xmin` is read for the field `source.xmin`. 0 leaves the field null.",
    { default: 0, min: 0 },
  ),
  'publication.name': setting.string('The publication, which decides what the database sends.', {
    default: 'dbz_publication',
  }),
  'publication.autocreate.mode': setting.choice(
    'Whether a missing publication is created for all tables, for none, for the captured ones, or not at all. `filtered` also adds missing tables at each start.',
    ['all_tables', 'no_tables', 'filtered', 'disabled'],
    { default: 'all_tables' },
  ),
  'publish.via.partition.root': setting.boolean(
    'Whether a publication that the connector creates reports changes of partitions as those of their table.',
    OFF,
  ),
  'replica.identity.autoset.values': setting.string(
    'Sets the replica identity of tables at the start, such as `public.orders:FULL,public.log_.*:INDEX by_id`.',
    {
      default: null,
      check: (list) =>
        splitEntries(list, ',').every(
          ([pattern, identity]) => !checkPatterns(pattern) && /^(default|full|nothing|index\s+\S+)$/i.test(identity),
        )
          ? undefined
          : 'Each entry must be a pattern for schema.table, a colon, and DEFAULT, FULL, NOTHING or INDEX with a name',
    },
  ),
});

const selection = grouped('Tables and columns', {
  'schema.include.list': patterns('the schemas that are captured'),
  'schema.exclude.list': patterns('the schemas that are not captured'),
  'table.include.list': patterns('the tables that are captured, as `schema.table`'),
  'table.exclude.list': patterns('the tables that are not captured, as `schema.table`'),
  'column.include.list': patterns('the columns to include in record values, as `schema.table.column`'),
  'column.exclude.list': patterns('the columns to exclude from record values, as `schema.table.column`'),
  'message.prefix.include.list': patterns('the prefixes of the logical messages that are captured'),
  'message.prefix.exclude.list': patterns('the prefixes of the logical messages that are not captured'),
  'message.key.columns': setting.string(
    'The columns to use as record keys instead of the primary key, such as `public.orders:shop,number;public.log_.*:id`.',
    {
      default: null,
      check: (list) =>
        splitEntries(list, ';').every(([table, columns]) => columns !== '' && !checkPatterns(`${table},${columns}`))
          ? undefined
          : 'Each entry must be a pattern for schema.table, a colon, and columns with commas between them',
    },
  ),
  'skipped.operations': setting.list(
    'The operations that yield no records: `c`, `u`, `d` and `t` (truncate), or `none`.',
    {
      default: 't',
      check: (list) =>
        matching(/^(none|[cudt]*)$/, 'The operations must be c, u, d and t, or none alone')(list.join('')),
    },
  ),
  'skip.messages.without.change': setting.boolean(
    'Whether an update that changes no captured column is left out. It needs REPLICA IDENTITY FULL.',
    OFF,
  ),
  'guardrail.collections.max': setting.int(
    'The maximum number of tables that the connector is expected to capture. 0 means any number.',
    { default: 0, min: 0 },
  ),
  'guardrail.collections.limit.action': setting.choice(
    'What happens at startup if more tables than `guardrail.collections.max` are captured.',
    ['warn', 'fail'],
    { default: 'warn' },
  ),
});

const records = grouped('Records', {
  'topic.prefix': setting.string(
    'The first part of all topic names. It also names the stored offset, so never change it.',
    { check: topicPart },
  ),
  'topic.delimiter': setting.string('What separates prefix, schema and table in topic names.', {
    default: '.',
    check: topicPart,
  }),
  'topic.naming.strategy': setting.string(
    'With `DefaultTopicNamingStrategy`, topic names lack the schema. The variants with `Unicode` escape other characters than letters and digits.',
    {
      default: 'io.debezium.schema.SchemaTopicNamingStrategy',
      check: matching(
        /^io\.debezium\.schema\.(Schema|Default)(Unicode)?TopicNamingStrategy$/,
        'Only SchemaTopicNamingStrategy, DefaultTopicNamingStrategy and their variants with Unicode exist. Use a transform for other names',
      ),
    },
  ),
  'topic.transaction': setting.string('The last part of the topic for transaction metadata.', {
    default: 'transaction',
    check: topicPart,
  }),
  'topic.heartbeat.prefix': setting.string('The first part of the topic for heartbeats.', {
    default: '__debezium-heartbeat',
    check: topicPart,
  }),
  'topic.heartbeat.name': setting.topic('The whole name of the topic for heartbeats.', MISSING),
  'heartbeat.interval.ms': setting.int(
    'How often a heartbeat record is written. 0 means never. The slot advances without heartbeats, too.',
    { default: 0, min: 0 },
  ),
  'heartbeat.action.query': setting.string('A statement that runs with each heartbeat.', MISSING),
  'tombstones.on.delete': setting.boolean(
    'Whether a tombstone follows each delete, so that compaction can remove the key.',
    { default: true },
  ),
  'provide.transaction.metadata': setting.boolean(
    'Whether the start and end of each transaction are written to a topic, and changes name their transaction.',
    OFF,
  ),
  'extended.headers.enabled': setting.boolean('Whether records have the headers `__debezium.context.*`.', {
    default: true,
  }),
  'schema.name.adjustment.mode': setting.choice(
    'Whether characters that Avro forbids in the names of schemas become underscores or escapes.',
    ADJUSTMENT_MODES,
    { default: 'none' },
  ),
  'field.name.adjustment.mode': setting.choice(
    'Whether characters that Avro forbids in field names become underscores or escapes.',
    ADJUSTMENT_MODES,
    {
      default: 'none',
    },
  ),
  'column.propagate.source.type': patterns(
    'the columns whose schemas name their type, length and scale, as `schema.table.column`',
  ),
  'datatype.propagate.source.type': patterns(
    'the column types whose schemas name their type, length and scale, as `schema.table.type`',
  ),
  'max.batch.size': setting.int(
    'The maximum number of changes that the task passes to the worker at once. Values above 256 have no effect.',
    { default: 2048, min: 1, importance: 'LOW' },
  ),
});

const types = grouped('Types', {
  'decimal.handling.mode': setting.choice(
    'Whether `numeric` and `money` become decimals, doubles or strings.',
    ['precise', 'double', 'string'],
    { default: 'precise' },
  ),
  'money.fraction.digits': setting.short('The scale of `money` as a decimal.', { default: 2, min: 0 }),
  'time.precision.mode': setting.choice(
    'How dates, times and timestamps are represented. `adaptive` counts milliseconds or microseconds, as the column needs.',
    ['adaptive', 'adaptive_time_microseconds', 'connect', 'isostring', 'microseconds', 'nanoseconds', 'structured'],
    { default: 'adaptive' },
  ),
  'interval.handling.mode': setting.choice(
    'Whether an interval becomes approximate microseconds or an exact string.',
    ['numeric', 'string'],
    { default: 'numeric' },
  ),
  'binary.handling.mode': setting.choice(
    'Whether `bytea` stays bytes or becomes a string.',
    ['bytes', 'base64', 'base64-url-safe', 'hex'],
    { default: 'bytes' },
  ),
  'hstore.handling.mode': setting.choice('Whether `hstore` becomes a JSON string or a map.', ['json', 'map'], {
    default: 'json',
  }),
  'include.unknown.datatypes': setting.boolean(
    'Whether a column of an unknown type becomes the bytes of its text format. Otherwise it is left out with a warning.',
    OFF,
  ),
  'unavailable.value.placeholder': setting.string(
    'The placeholder for a TOAST value that an update has not changed. With the prefix `hex:`, the rest is hexadecimal bytes.',
    { default: '__debezium_unavailable_value' },
  ),
  'post.processors': setting.list(
    'An alias whose `post.processors.ALIAS.type` is `io.debezium.processors.reselect.ReselectColumnsPostProcessor`. Unchanged TOAST values are then read from their table.',
    { default: '' },
  ),
  'event.converting.failure.handling.mode': setting.choice(
    "Whether a value that its field cannot hold, such as a decimal's NaN, fails the task or becomes null, with or without a warning.",
    FAILURE_MODES,
    { default: 'warn' },
  ),
  'event.processing.failure.handling.mode': setting.choice(
    'Whether a change that cannot become a record, such as one with that value in its key, fails the task or is left out, with or without a warning.',
    FAILURE_MODES,
    { default: 'fail' },
  ),
});

const snapshots = grouped('Snapshots', {
  'snapshot.mode': setting.choice(
    'When to snapshot the existing rows: at the first start (`initial`), at every start (`always`), at the first start and after the slot was lost (`when_needed`), at the first start without streaming afterwards (`initial_only`), or never (`no_data`).',
    ['initial', 'always', 'when_needed', 'initial_only', 'no_data', 'never', 'configuration_based'],
    { default: 'initial' },
  ),
  'snapshot.mode.configuration.based.snapshot.data': setting.boolean(
    'With `configuration_based`, whether each start takes a snapshot.',
    OFF,
  ),
  'snapshot.mode.configuration.based.start.stream': setting.boolean(
    'With `configuration_based`, whether changes are streamed.',
    OFF,
  ),
  'snapshot.mode.configuration.based.snapshot.on.data.error': setting.boolean(
    'With `configuration_based`, whether a lost slot leads to a new snapshot.',
    OFF,
  ),
  'snapshot.include.collection.list': patterns('the captured tables that the snapshot reads, as `schema.table`'),
  'snapshot.select.statement.overrides': setting.list(
    'Tables as `schema.table` whose snapshot uses the query in `snapshot.select.statement.overrides.schema.table`.',
    { default: '' },
  ),
  'snapshot.tables.order.by.row.count': setting.choice(
    'Whether tables are read in the order of their estimated sizes.',
    ['disabled', 'ascending', 'descending'],
    { default: 'disabled' },
  ),
  'snapshot.locking.mode': setting.choice(
    'With `shared`, no table can be altered until the snapshot ends. Neither mode blocks writers.',
    ['none', 'shared'],
    { default: 'none' },
  ),
  'snapshot.lock.timeout.ms': setting.long('How long a snapshot waits for the lock of a table.', {
    default: 10_000,
    min: 0,
  }),
  'snapshot.delay.ms': setting.long('How long the task waits before it reads the rows.', { default: 0, min: 0 }),
  'streaming.delay.ms': setting.long('How long the task waits between the snapshot and the stream.', {
    default: 0,
    min: 0,
  }),
  'signal.data.collection': setting.string(
    'The table whose new rows are signals, as `schema.table`. Its three columns are an id, a type and JSON.',
    MISSING,
  ),
  'signal.enabled.channels': setting.list('Where signals come from: `source`, which is that table, and `kafka`.', {
    default: 'source',
    check: (list) =>
      list.every((channel) => channel === 'source' || channel === 'kafka')
        ? undefined
        : 'The only channels for signals are source and kafka',
  }),
  'signal.kafka.bootstrap.servers': setting.string(
    'The bootstrap servers of the cluster with the signal topic. Further properties of its consumer have the prefix `signal.consumer.`.',
    MISSING,
  ),
  'signal.kafka.topic': setting.topic(
    'The signal topic, with one partition. Default: `topic.prefix` and `-signal`.',
    MISSING,
  ),
  'signal.kafka.groupId': setting.string(
    'The consumer group for the signal topic. Connectors that share a topic need different ones.',
    { default: 'kafka-signal' },
  ),
  'incremental.snapshot.chunk.size': setting.int(
    'The number of rows that an incremental snapshot reads with one query.',
    {
      default: 1024,
      min: 1,
    },
  ),
});

export const sourceSettings = {
  ...connection,
  ...replication,
  ...selection,
  ...records,
  ...types,
  ...snapshots,
  ...grouped('Not supported', unsupportedSettings),
};

export type SourceSettings = SettingsOf<typeof sourceSettings>;

/** Whether the connector confirms its offsets to the slot, or leaves that to the administrator. */
export const confirmsOffsets = (settings: SourceSettings): boolean =>
  (settings['lsn.flush.mode'] ?? (settings['flush.lsn.source'] ? 'connector' : 'manual')) !== 'manual';
