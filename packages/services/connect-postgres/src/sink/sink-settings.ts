/**
 * The settings of the PostgreSQL sink, in two variants: with the names of Debezium's JDBC sink, and with the names of
 * Confluent's.
 */
import { type SettingsOf, setting } from '@skarab/connector';
import { parseJdbcUrl } from './core/jdbc-url.ts';
import type { SinkOptions } from './core/sink-options.ts';

// biome-ignore lint/suspicious/noTemplateCurlyInString: users write this placeholder in their configurations.
const TOPIC = '${topic}';
const database = { group: 'Database' };
const rows = { group: 'Rows' };
const tables = { group: 'Tables' };

const onlyDefault = (documentation: string, value: string, allowed: RegExp) =>
  setting.string(documentation, {
    default: value,
    importance: 'LOW',
    check: (given) => (allowed.test(given) ? undefined : `only ${value} is supported`),
  });

const common = {
  // This setting has the password type, because the URL may contain a password.
  'connection.url': setting.password(
    'The database, as jdbc:postgresql://HOST:PORT/DATABASE. With several HOST:PORT, separated by commas, the sink uses the one that accepts writes. The parameters user, password, currentSchema, ssl, sslmode, sslrootcert, sslcert, sslkey and sslpassword apply.',
    {
      ...database,
      check: (url) =>
        parseJdbcUrl(url)
          ? undefined
          : 'must be jdbc:postgresql://HOST:PORT/DATABASE, with a known sslmode; other databases are not supported',
    },
  ),
  'connection.password': setting.password('The password of the user.', { ...database, default: null }),
  'query.timeout.ms': setting.int(
    'How long a statement may take, before the task reconnects and retries it. 0 disables the timeout.',
    { ...database, default: 600_000, min: 0 },
  ),
  'insert.mode': setting.choice(
    'Whether a record inserts a row, inserts or updates it, or only updates it.',
    ['insert', 'upsert', 'update'],
    { ...rows, default: 'insert' },
  ),
  'delete.enabled': setting.boolean(
    'Whether tombstones and delete events delete their rows. Otherwise they are left out.',
    { ...rows, default: false },
  ),
  'truncate.enabled': setting.boolean('Whether truncate events empty their table. Otherwise they are left out.', {
    ...rows,
    default: false,
  }),
  'unavailable.value.placeholder': setting.string(
    'What the source writes for a TOAST value that an update has not changed. The column then keeps its value.',
    { ...rows, default: '__debezium_unavailable_value' },
  ),
  'unavailable.value.handling.mode': setting.choice(
    'What happens to a record with that placeholder if its row does not exist: it follows errors.tolerance, or the row is inserted without the value, with a warning.',
    ['fail', 'warn'],
    { ...rows, default: 'fail' },
  ),
  'exactly.once': setting.choice(
    'Whether offsets are stored in the table skarab_sink_offsets, in the transaction of the rows. With requested, the sink warns and delivers at least once if it may not use that table.',
    ['requested', 'required', 'disabled'],
    { ...database, default: 'requested' },
  ),
  'offset.reset.handling.mode': setting.choice(
    'What happens if a topic was recreated or truncated, or has lost unread records to retention. The table may then differ from its source.',
    ['fail', 'warn'],
    { ...rows, default: 'fail' },
  ),
};

const batchSize = (fallback: number) =>
  setting.int('The maximum number of records in one transaction.', {
    ...rows,
    default: fallback,
    min: 0,
    max: 100_000,
  });
const user = setting.string('The database user.', { ...database, default: null });
const keyFields = setting.list(
  'The fields of the primary key. By default, these are all fields of the key, the value or the headers.',
  { ...rows, default: '' },
);
const includedFields = setting.list('The fields to write, each as FIELD or TOPIC:FIELD. By default, all are written.', {
  ...rows,
  default: '',
});
const KEY_MODE = 'Where the primary key comes from. With kafka, it is the topic, partition and offset.';
const TIME_ZONE =
  "The zone, such as Europe/Berlin, in which Connect's types Timestamp and Time are written to columns without a zone.";

export const debeziumSinkSettings = {
  ...common,
  'connection.username': user,
  'primary.key.mode': setting.choice(KEY_MODE, ['none', 'kafka', 'record_key', 'record_value', 'record_header'], {
    ...rows,
    default: 'none',
  }),
  'primary.key.fields': keyFields,
  'field.include.list': includedFields,
  'field.exclude.list': setting.list('The fields to leave out, each as FIELD or TOPIC:FIELD.', {
    ...rows,
    default: '',
  }),
  'batch.size': batchSize(500),
  'collection.name.format': setting.string(
    `The name of the table, or of a schema and a table. ${TOPIC} is the topic with underscores for its dots, and \${source.FIELD} is a field of the envelope's source.`,
    { ...tables, default: TOPIC },
  ),
  'table.name.format': setting.string('The deprecated name of collection.name.format.', {
    ...tables,
    default: null,
    importance: 'LOW',
  }),
  'schema.evolution': setting.choice(
    'With basic, the sink creates tables, adds columns, and widens the columns that it has created.',
    ['none', 'basic'],
    { ...tables, default: 'none' },
  ),
  'quote.identifiers': setting.boolean(
    'Whether the names of tables and columns keep their case. Otherwise they become lower case.',
    { ...tables, default: false },
  ),
  'use.time.zone': setting.timeZone(TIME_ZONE, { ...rows, default: 'UTC' }),
  'database.time_zone': setting.timeZone('The deprecated name of use.time.zone.', {
    ...rows,
    default: null,
    importance: 'LOW',
  }),
  'collection.naming.strategy': onlyDefault(
    'Other classes cannot be loaded; rename topics with a transform.',
    'DefaultCollectionNamingStrategy',
    /Default\w+Strategy$/,
  ),
  'table.naming.strategy': onlyDefault(
    'The deprecated name of collection.naming.strategy.',
    'DefaultTableNamingStrategy',
    /Default\w+Strategy$/,
  ),
  'column.naming.strategy': onlyDefault(
    'Other classes cannot be loaded; rename fields with a transform.',
    'DefaultColumnNamingStrategy',
    /Default\w+Strategy$/,
  ),
};

export const confluentSinkSettings = {
  ...common,
  'connection.user': user,
  'pk.mode': setting.choice(KEY_MODE, ['none', 'kafka', 'record_key', 'record_value'], { ...rows, default: 'none' }),
  'pk.fields': keyFields,
  'fields.whitelist': includedFields,
  'batch.size': batchSize(3000),
  'table.name.format': setting.string(`The name of the table, or of a schema and a table. ${TOPIC} is the topic.`, {
    ...tables,
    default: TOPIC,
  }),
  'auto.create': setting.boolean('Whether the sink creates tables.', { ...tables, default: false }),
  'auto.evolve': setting.boolean('Whether the sink adds columns, and widens the columns that it has created.', {
    ...tables,
    default: false,
  }),
  'quote.sql.identifiers': setting.choice(
    'With never, the names of tables and columns become lower case.',
    ['always', 'never'],
    { ...tables, default: 'always' },
  ),
  'db.timezone': setting.timeZone(TIME_ZONE, { ...rows, default: 'UTC' }),
};

export type CommonSinkSettings = SettingsOf<typeof common>;

const commonOptions = (settings: CommonSinkSettings & { readonly 'batch.size': number }) => ({
  insertMode: settings['insert.mode'],
  deletes: settings['delete.enabled'],
  truncates: settings['truncate.enabled'],
  placeholder: settings['unavailable.value.placeholder'],
  rejectsIncompleteRows: settings['unavailable.value.handling.mode'] === 'fail',
  batchSize: settings['batch.size'],
});

export function debeziumOptions(settings: SettingsOf<typeof debeziumSinkSettings>): SinkOptions {
  const evolves = settings['schema.evolution'] === 'basic';
  return {
    ...commonOptions(settings),
    keyMode: settings['primary.key.mode'],
    keyFields: settings['primary.key.fields'],
    createsTables: evolves,
    evolvesTables: evolves,
    tableFormat: settings['table.name.format'] ?? settings['collection.name.format'],
    timeZone: settings['database.time_zone'] ?? settings['use.time.zone'],
    replacesDots: true,
    keepsCase: settings['quote.identifiers'],
    includedFields: settings['field.include.list'],
    excludedFields: settings['field.exclude.list'],
  };
}

export function confluentOptions(settings: SettingsOf<typeof confluentSinkSettings>): SinkOptions {
  return {
    ...commonOptions(settings),
    keyMode: settings['pk.mode'],
    keyFields: settings['pk.fields'],
    createsTables: settings['auto.create'],
    evolvesTables: settings['auto.evolve'],
    tableFormat: settings['table.name.format'],
    timeZone: settings['db.timezone'],
    replacesDots: false,
    keepsCase: settings['quote.sql.identifiers'] === 'always',
    includedFields: settings['fields.whitelist'],
    excludedFields: [],
  };
}
