import type { MessageInitShape } from '@bufbuild/protobuf';
import { timestampFromMs } from '@bufbuild/protobuf/wkt';
import type { ConsumerRecord } from '@skarab/client';
import type { RecordSchema } from './generated/skarab/v1/skarab_pb.ts';

export function recordMessage(record: ConsumerRecord): MessageInitShape<typeof RecordSchema> {
  const { partition, offset, timestamp, keyBytes, valueBytes, headers } = record;
  return {
    partition,
    offset: BigInt(offset),
    timestamp: timestampFromMs(timestamp),
    ...(keyBytes !== null && { key: keyBytes }),
    ...(valueBytes !== null && { value: valueBytes }),
    headers: headers.map(({ key: name, value }) => (value === null ? { name } : { name, value })),
  };
}
