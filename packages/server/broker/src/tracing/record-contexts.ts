/**
 * Finds the W3C trace contexts that producers have added to record headers.
 *
 * Compressed batches are skipped, because decompressing them would cost more than everything else that a broker does
 * with them.
 */
import { Buffer } from 'node:buffer';
import { CorruptDataError } from '@skarab/base';
import { iterateBatches, type RecordHeader, RecordReader, readHeadersAt } from '@skarab/records';

/** The context of a sampled trace. */
export interface RecordContext {
  /** The record's offset. In a produce request, it is relative to the batch. */
  readonly offset: number;
  readonly traceId: string;
  readonly spanId: string;
  readonly traceState: string;
}

const PARENT = 'traceparent';
const STATE = 'tracestate';
/**
 * The byte pattern that a `traceparent` header starts with: the length of its name as a varint, and the start of the
 * name. The pattern is limited to 7 bytes, because Node finds such a pattern ten times faster than a longer one.
 */
const PARENT_START = Buffer.from([2 * PARENT.length, ...Buffer.from(PARENT)]).subarray(0, 7);
/** Matches a `traceparent` value: version, trace ID, span ID and flags. Later versions may have more fields. */
const FORMAT = /^(?!ff)[0-9a-f]{2}-(?!0{32})([0-9a-f]{32})-(?!0{16})([0-9a-f]{16})-([0-9a-f]{2})(?:-|$)/;
const SAMPLED = 1;
/** The index, in the `traceparent` value, of the hex digit that contains the `SAMPLED` flag. */
const LAST_FLAGS_DIGIT = 54;
const NONE = Number.POSITIVE_INFINITY;

/**
 * Returns the trace contexts of the first `max` records that have a sampled context. A malformed record ends the
 * search.
 */
export function recordContexts(bytes: Uint8Array, max: number): RecordContext[] {
  const found: RecordContext[] = [];
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  // Most records have no sampled context, and this search is much faster than decoding their headers.
  let next = nextSampled(buffer, 0);
  if (next === NONE) return found;

  try {
    for (const batch of iterateBatches(bytes)) {
      if (next < batch.position) next = nextSampled(buffer, batch.position);
      if (next === NONE || found.length >= max) break;
      if (next >= batch.position + batch.sizeInBytes || batch.isCompressed || batch.isControlBatch) continue;
      const reader = new RecordReader(batch);
      while (next !== NONE && found.length < max && reader.next()) {
        if (next >= reader.end) continue;
        const context = contextOf(readHeadersAt(bytes, reader.headersStart));
        if (context !== undefined) found.push({ offset: reader.offset, ...context });
        next = nextSampled(buffer, reader.end);
      }
    }
  } catch (error) {
    if (!(error instanceof CorruptDataError)) throw error;
  }

  return found;
}

/** Returns the position of the next header that seems to have a sampled context, or `NONE`. */
function nextSampled(buffer: Buffer, from: number): number {
  for (let at = buffer.indexOf(PARENT_START, from); at >= 0; at = buffer.indexOf(PARENT_START, at + 1)) {
    const sizeAt = at + 1 + PARENT.length;
    // The value's length is a varint. It takes two bytes for values of 64 bytes or more, which later trace context
    // versions may have.
    const valueAt = sizeAt + 1 + (buffer[sizeAt]! >> 7);
    const lastDigit = String.fromCharCode(buffer[valueAt + LAST_FLAGS_DIGIT]!);
    if ((Number.parseInt(lastDigit, 16) & SAMPLED) !== 0) return at;
  }
  return NONE;
}

function contextOf(headers: readonly RecordHeader[]): Omit<RecordContext, 'offset'> | undefined {
  const last = (name: string): string => textOf(headers.findLast(({ key }) => key === name)?.value);
  const [, traceId, spanId, flags] = FORMAT.exec(last(PARENT)) ?? [];
  if (traceId === undefined || spanId === undefined || (Number.parseInt(flags!, 16) & SAMPLED) === 0) return undefined;
  return { traceId, spanId, traceState: last(STATE) };
}

function textOf(value: Uint8Array | null | undefined): string {
  return value == null ? '' : Buffer.from(value.buffer, value.byteOffset, value.length).toString('latin1');
}
