/**
 * Prints the records of coordinators as JSON.
 * Source: org.apache.kafka.tools.consumer.CoordinatorRecordMessageFormatter.
 */
import { KafkaError, StateError } from '@skarab/base';
import { groupRecordCodecs, Reader, transactionRecordCodecs } from '@skarab/protocol';
import { recordJson } from '@skarab/protocol/record-json';
import { coordinatorValueJson } from '../coordinator-value-json.ts';
import type { MessageFormatter } from './message-formatter.ts';

const ANY = /^/;
/**
 * For each formatter: the codecs of the topic that it reads, and a pattern for the names of the record types that it
 * prints.
 */
const SELECTIONS = {
  offsets: [groupRecordCodecs, /^(?:Legacy)?OffsetCommit/],
  groups: [groupRecordCodecs, /^GroupMetadata/],
  shareGroups: [groupRecordCodecs, /^ShareGroup/],
  transactions: [transactionRecordCodecs, ANY],
} as const;

export type CoordinatorRecords = keyof typeof SELECTIONS;

export function coordinatorFormatter(selection: CoordinatorRecords): MessageFormatter {
  const [codecs, names] = SELECTIONS[selection];
  return ({ keyBytes, valueBytes, offset }, output) => {
    if (keyBytes === null) return;
    try {
      const keyReader = new Reader(keyBytes);
      const type = keyReader.int16();
      const codec = codecs.get(type);
      if (codec === undefined || !names.test(codec.key.name)) return;
      const key = recordJson(codec.key.name, codec.key.decode(keyReader, 0), 0);
      output.write(`{"key":{"type":${type},"data":${key}},"value":${valueJson(codec.value, valueBytes)}}`);
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error;
      throw new StateError(`Could not read record at offset ${offset} due to: ${error.message}`);
    }
  };
}

type ValueCodec = NonNullable<ReturnType<(typeof groupRecordCodecs)['get']>>['value'];

function valueJson({ name, decode }: ValueCodec, bytes: Buffer | null): string {
  if (bytes === null) return 'null';
  const reader = new Reader(bytes);
  const version = reader.int16();
  return `{"version":${version},"data":${coordinatorValueJson(name, decode(reader, version), version)}}`;
}
