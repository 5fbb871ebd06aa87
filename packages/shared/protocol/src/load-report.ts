/**
 * Skarab's extension of DescribeLogDirs: the counters from which a rebalancer derives the load of brokers and
 * partitions.
 *
 * A client asks for the counters with an empty tagged field in the request, which JVM brokers ignore. The response then
 * has a tagged field with the broker's counters, and a tagged field in each partition that has had traffic. Each field
 * is a sequence of doubles, and later versions may append more.
 */
import type { TaggedField } from './wire/values.ts';

/** The tag of the load report. It is far above the tags that Kafka assigns, which count from 0 in each structure. */
const TAG = 0x534b;

export const LOAD_REQUEST: TaggedField[] = [{ tag: TAG, data: new Uint8Array(0) }];

/**
 * The broker-wide counters, which are totals since the broker started. `busyMs` is the time during which the broker's
 * event loop was not idle.
 */
export const BROKER_COUNTERS = ['uptimeMs', 'busyMs', 'produceRequests', 'produceMs'] as const;
/** The per-partition counters of client traffic. They are totals since the broker opened the replica. */
export const PARTITION_COUNTERS = ['bytesIn', 'bytesOut', 'appends', 'records'] as const;

interface Tagged {
  readonly unknownTaggedFields?: readonly TaggedField[];
}

export function asksForLoad({ unknownTaggedFields }: Tagged): boolean {
  return unknownTaggedFields?.some(({ tag }) => tag === TAG) ?? false;
}

export function writeCounters<Name extends string>(
  names: readonly Name[],
  counters: Readonly<Record<Name, number>>,
): TaggedField[] {
  const view = new DataView(new ArrayBuffer(names.length * 8));
  for (const [index, name] of names.entries()) view.setFloat64(index * 8, counters[name]);
  return [{ tag: TAG, data: new Uint8Array(view.buffer) }];
}

/** Returns undefined if the structure has no such field, or if the field is malformed. */
export function readCounters<Name extends string>(
  names: readonly Name[],
  { unknownTaggedFields }: Tagged,
): Record<Name, number> | undefined {
  const data = unknownTaggedFields?.find(({ tag }) => tag === TAG)?.data;
  if (data === undefined || data.length < names.length * 8) return undefined;
  const view = new DataView(data.buffer, data.byteOffset, data.length);
  const counters = {} as Record<Name, number>;
  for (const [index, name] of names.entries()) counters[name] = view.getFloat64(index * 8);
  return names.every((name) => Number.isFinite(counters[name])) ? counters : undefined;
}
