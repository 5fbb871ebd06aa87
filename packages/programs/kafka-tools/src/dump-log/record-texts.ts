/** Formats keys and values for printing: as text, as numbers, or as JSON for Kafka's internal records. */
import { KafkaError, StateError } from '@skarab/base';
import {
  type CoordinatorRecordCodec,
  decodeConsumerProtocolAssignment,
  decodeConsumerProtocolSubscription,
  groupRecordCodecs,
  MetadataRecordType,
  metadataRecordCodecs,
  Reader,
  shareRecordCodecs,
  transactionRecordCodecs,
} from '@skarab/protocol';
import { recordJson } from '@skarab/protocol/record-json';
import type { DecodedRecord } from '@skarab/records';
import { coordinatorValueJson } from '../coordinator-value-json.ts';
import { remoteLogMetadataText } from '../remote-log-metadata-text.ts';
import type { DumpLogContext } from './dump-log-options.ts';

type RecordContent = Pick<DecodedRecord, 'offset' | 'key' | 'value'>;

/** Formats a record's key and value, if it has them. */
export type RecordText = (record: RecordContent) => {
  readonly key?: string;
  readonly value?: string;
};

const COORDINATOR_DECODERS = [
  ['offsets-decoder', groupRecordCodecs],
  ['transaction-log-decoder', transactionRecordCodecs],
  ['share-group-state-decoder', shareRecordCodecs],
] as const;

/**
 * Returns the function that formats the keys and values of records, or undefined if they are not printed.
 *
 * @throws StateError for an unknown class.
 */
export function recordTexts(args: DumpLogContext['args']): RecordText | undefined {
  const coordinator = COORDINATOR_DECODERS.find(([option]) => args.has(option));
  if (coordinator !== undefined) return (record) => coordinatorText(record, coordinator[1]);
  if (args.has('cluster-metadata-decoder')) return (record) => ({ value: metadataText(record) });
  if (args.has('remote-log-metadata-decoder')) return (record) => ({ value: remoteMetadataText(record) });
  const options = ['key-decoder-class', 'value-decoder-class'] as const;
  if (!args.has('print-data-log') && !options.some((option) => args.has(option))) return undefined;
  const [keyText, valueText] = options.map((option) => decoderOf(args.value(option)));
  return ({ key, value }) => ({
    ...(key !== null && { key: keyText!(key) }),
    ...(value !== null && { value: valueText!(value) }),
  });
}

/** Source: org.apache.kafka.tools.api.Decoder and its implementations. */
const DECODERS: Readonly<Record<string, (bytes: Uint8Array) => string>> = {
  StringDecoder: (bytes) => Buffer.from(bytes).toString('utf8'),
  IntegerDecoder: (bytes) => String(new Reader(bytes).int32()),
  LongDecoder: (bytes) => String(new Reader(bytes).int64()),
};

function decoderOf(className = 'org.apache.kafka.tools.api.StringDecoder'): (bytes: Uint8Array) => string {
  const decoder = DECODERS[className.replace(/^org\.apache\.kafka\.tools\.api\./, '')];
  if (decoder !== undefined) return decoder;
  throw new StateError(`unknown decoder ${className}; use one of ${Object.keys(DECODERS).join(', ')}`);
}

function coordinatorText(
  { offset, key, value }: RecordContent,
  codecs: ReadonlyMap<number, CoordinatorRecordCodec>,
): ReturnType<RecordText> {
  if (key === null)
    throw new StateError(
      `Failed to decode message at offset ${offset} using the specified decoder (message had a missing key)`,
    );

  try {
    const reader = new Reader(key);
    const type = reader.int16();
    const codec = codecs.get(type);
    if (codec === undefined) return { key: `Unknown record type ${type} at offset ${offset}, skipping.` };
    const keyJson = recordJson(codec.key.name, codec.key.decode(reader, 0), 0);
    return {
      key: `{"type":"${type}","data":${keyJson}}`,
      value: value === null ? '<DELETE>' : coordinatorValue(codec, value),
    };
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error;
    return { key: `Error at offset ${offset}, skipping. ${error.message}` };
  }
}

function coordinatorValue({ value: codec }: CoordinatorRecordCodec, bytes: Uint8Array): string {
  const reader = new Reader(bytes);
  const version = reader.int16();
  const value = codec.decode(reader, version) as { protocolType?: string };
  const json = coordinatorValueJson(codec.name, value, version);
  const readable = value.protocolType === 'consumer' ? withConsumerProtocol(json) : json;
  return `{"version":"${version}","data":${readable}}`;
}

const CONSUMER_PROTOCOL = {
  subscription: ['ConsumerProtocolSubscription', decodeConsumerProtocolSubscription],
  assignment: ['ConsumerProtocolAssignment', decodeConsumerProtocolAssignment],
} as const;

/** Replaces the Base64 subscriptions and assignments of classic group members with their decoded JSON. */
function withConsumerProtocol(json: string): string {
  return json.replace(
    /"(subscription|assignment)":"([^"]+)"/g,
    (text, field: keyof typeof CONSUMER_PROTOCOL, base64) => {
      const [name, decode] = CONSUMER_PROTOCOL[field];
      try {
        const reader = new Reader(Buffer.from(base64 as string, 'base64'));
        const version = reader.int16();
        return `"${field}":${recordJson(name, decode(reader, version), version)}`;
      } catch (error) {
        if (!(error instanceof KafkaError)) throw error;
        return text;
      }
    },
  );
}

function remoteMetadataText({ offset, value }: RecordContent): string {
  try {
    return remoteLogMetadataText(value ?? new Uint8Array());
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error;
    return `Error at offset ${offset}, skipping. ${error.message}`;
  }
}

const METADATA_TYPES = new Map(Object.entries(MetadataRecordType).map(([name, id]) => [id as number, name]));

function metadataText({ offset, value }: RecordContent): string {
  try {
    const reader = new Reader(value ?? new Uint8Array());
    reader.unsignedVarint();
    const type = reader.unsignedVarint();
    const version = reader.unsignedVarint();
    const codec = metadataRecordCodecs.get(type)?.codec;
    if (codec === undefined) throw new StateError(`Unknown metadata id ${type}`);
    const data = recordJson(codec.name, codec.decode(reader, version), version);
    return `{"type":"${METADATA_TYPES.get(type)}","version":${version},"data":${data}}`;
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error;
    return `Error at ${offset}, skipping. ${error.message}`;
  }
}
