/** Maps the names of Kafka's formatter classes to the functions that print records. */
import { UsageError } from '@skarab/command-line';
import { mergedProperties } from '../client-options.ts';
import type { ToolArguments } from '../tool-arguments.ts';
import type { CoordinatorRecords } from './coordinator-formatter.ts';
import { defaultFormatter } from './default-formatter.ts';
import type { MessageFormatter, PrintedRecord } from './message-formatter.ts';
import { FORMATTER_PROPERTY, type PrintOption } from './print-options.ts';
import { renamedValues } from './renamed-options.ts';

const PACKAGE = 'org.apache.kafka.tools.consumer.';
type CreateFormatter = (properties: ReadonlyMap<string, string>) => MessageFormatter | Promise<MessageFormatter>;

/**
 * Returns a factory that loads the formatter for coordinator records on demand. Loading it eagerly would take a quarter
 * of the startup time.
 */
const ofCoordinator =
  (selection: CoordinatorRecords): CreateFormatter =>
  async () =>
    (await import('./coordinator-formatter.ts')).coordinatorFormatter(selection);

const FORMATTERS: Readonly<Record<string, CreateFormatter>> = {
  DefaultMessageFormatter: defaultFormatter,
  // Kafka's LoggingMessageFormatter also logs the records, but at a level that its tools don't print.
  LoggingMessageFormatter: defaultFormatter,
  NoOpMessageFormatter: () => () => {},
  OffsetsMessageFormatter: ofCoordinator('offsets'),
  GroupMetadataMessageFormatter: ofCoordinator('groups'),
  ShareGroupMessageFormatter: ofCoordinator('shareGroups'),
  TransactionLogMessageFormatter: ofCoordinator('transactions'),
};

const REMOTE_LOG_METADATA =
  'org.apache.kafka.server.log.remote.metadata.storage.serialization.RemoteLogMetadataSerde$RemoteLogMetadataFormatter';

async function remoteLogMetadataFormatter(): Promise<MessageFormatter> {
  const { remoteLogMetadataText } = await import('../remote-log-metadata-text.ts');
  return ({ partition, offset, valueBytes }, output) =>
    output.write(
      `partition: ${partition}, offset: ${offset}, value: ${remoteLogMetadataText(valueBytes ?? new Uint8Array())}\n`,
    );
}

/**
 * @throws UsageError if the formatter class is unknown.
 * @throws StateError if a file cannot be read.
 */
export async function messageFormatter(args: ToolArguments<PrintOption>): Promise<MessageFormatter> {
  if (args.has('json')) return (record, output) => output.write(`${recordJson(record)}\n`);
  const name = args.value('formatter') ?? `${PACKAGE}DefaultMessageFormatter`;
  const create = name === REMOTE_LOG_METADATA ? remoteLogMetadataFormatter : formatterOf(name);
  if (create === undefined) throw new UsageError(name);
  const properties = mergedProperties(args.value('formatter-config'), []);
  for (const field of ['key', 'value'] as const) {
    const deserializer = args.value(`${field}-deserializer`);
    if (deserializer) properties.set(`${field}.deserializer`, deserializer);
  }
  for (const [key, value] of mergedProperties(undefined, renamedValues(args, FORMATTER_PROPERTY)))
    properties.set(key, value);
  return create(properties);
}

function formatterOf(className: string): CreateFormatter | undefined {
  return className.startsWith(PACKAGE) ? FORMATTERS[className.slice(PACKAGE.length)] : undefined;
}

function recordJson(record: PrintedRecord): string {
  const { topic, partition, offset, timestamp, keyBytes, valueBytes, headers, deliveryCount } = record;
  return JSON.stringify({
    topic,
    partition,
    offset,
    timestamp,
    deliveryCount,
    key: keyBytes?.toString() ?? null,
    value: valueBytes?.toString() ?? null,
    headers: Object.fromEntries(headers.map(({ key, value }) => [key, value?.toString() ?? null])),
  });
}
