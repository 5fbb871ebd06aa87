/**
 * Builds one batch of dead letters, with one record for each offset (KIP-1191). The headers name the origin and the
 * cause. A copy has the key and the value of the original, but not its headers, as in Kafka.
 */
import type { DeadLetterEffect } from '@skarab/coordinator';
import { BatchBuilder, type TextRecord } from '@skarab/records';
import type { DeadLetterFailure } from './dead-letter-failure.ts';
import type { SourceRecords } from './source-records.ts';

/** One offset of a share partition that has failed. */
export interface DeadLetter extends Pick<DeadLetterEffect, 'deliveryCount' | 'isRejected'> {
  readonly offset: number;
}

interface DeadLetterBatchOptions {
  readonly groupId: string;
  readonly topic: string;
  readonly partition: number;
  /** Undefined if records are not copied. */
  readonly source: Pick<SourceRecords, 'at'> | undefined;
  readonly maxBatchBytes: number;
  readonly nowMs: number;
}

export interface DeadLetterBatch {
  readonly bytes: Uint8Array;
  readonly count: number;
  /** The letters that should have a copy but have none. */
  readonly uncopied: readonly { readonly offset: number; readonly reason: string }[];
}

/** A batch is larger only if it has a single record. */
const BATCH_BYTES = 1 << 20;
export const TOO_LARGE = 'the dead letter queue does not take the copy; check its max.message.bytes';

/** Builds a batch of as many of the letters as fit, and of at least one. */
export async function buildDeadLetterBatch(
  letters: Iterable<DeadLetter>,
  options: DeadLetterBatchOptions,
): Promise<DeadLetterBatch | DeadLetterFailure> {
  const { source, maxBatchBytes } = options;
  const builder = new BatchBuilder();
  const uncopied: { offset: number; reason: string }[] = [];
  const sizeWith = (record: TextRecord): number => builder.uncompressedSizeInBytes + builder.sizeOf(record);

  for (const letter of letters) {
    const original = source && (await source.at(letter.offset));
    if (typeof original === 'object' && 'kind' in original) return original;

    const bare = bareRecord(letter, options);
    const record = typeof original === 'object' ? { ...bare, key: original.key, value: original.value } : bare;
    if (builder.recordCount > 0 && sizeWith(record) > Math.min(maxBatchBytes, BATCH_BYTES)) break;

    const isTooLarge = record !== bare && sizeWith(record) > maxBatchBytes;
    const reason = isTooLarge ? TOO_LARGE : original;
    if (typeof reason === 'string') uncopied.push({ offset: letter.offset, reason });
    builder.append(isTooLarge ? bare : record);
  }

  return { count: builder.recordCount, bytes: builder.build(), uncopied };
}

function bareRecord(
  { offset, deliveryCount, isRejected }: DeadLetter,
  { groupId, topic, partition, nowMs }: DeadLetterBatchOptions,
): TextRecord {
  const message = isRejected ? 'Offset rejected by client.' : 'Offset delivery count exceeded the threshold.';
  const fields = { topic, partition, offset, group: groupId, 'delivery.count': deliveryCount, message };
  const headers = Object.entries(fields).map(([name, value]) => ({
    key: `__dlq.errors.${name}`,
    value: String(value),
  }));
  return { timestamp: nowMs, key: null, value: null, headers };
}
