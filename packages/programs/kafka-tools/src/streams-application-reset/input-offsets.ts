/**
 * The new offsets of the input topics of a Kafka Streams application. Source: org.apache.kafka.tools.StreamsResetter.
 */

import { partitionName, StateError } from '@skarab/base';
import type { CommittedOffset, TopicPartition } from '@skarab/client';
import type { Output } from '@skarab/command-line';
import type { AdminClient } from '../client/admin-client.ts';
import { offsetsAt } from '../group-tools/new-offsets.ts';
import type { NewOffset } from '../group-tools/offsets-csv.ts';
import { parseDateTime, parseDuration } from '../group-tools/reset-time.ts';
import { readTextFile } from '../input-file.ts';
import type { StreamsApplicationResetContext } from './streams-application-reset-options.ts';

type OffsetOf = (partition: TopicPartition) => number;

/**
 * `committed` holds the current offsets, keyed by `partitionName`.
 *
 * @throws StateError
 * @throws ApiError
 */
export async function inputOffsets(
  client: AdminClient,
  partitions: readonly TopicPartition[],
  committed: ReadonlyMap<string, CommittedOffset>,
  { args, stdout }: StreamsApplicationResetContext,
): Promise<NewOffset[]> {
  const at = (offsetOf: OffsetOf): NewOffset[] =>
    partitions.map(({ topic, partition }) => ({ topic, partition, offset: offsetOf({ topic, partition }) }));
  const startOf = await offsetsAt(client, partitions, 'earliest');
  if (args.has('to-latest')) return at(await offsetsAt(client, partitions, 'latest'));
  const since = args.has('by-duration')
    ? Date.now() - parseDuration(args.value('by-duration')!)
    : args.has('to-datetime')
      ? parseDateTime(args.value('to-datetime')!)
      : undefined;
  const wanted = args.has('to-offset') || args.has('shift-by') || args.has('from-file');
  if (since === undefined && !wanted) return at(startOf);

  const endOf = await offsetsAt(client, partitions, 'latest');
  if (since !== undefined) {
    const found = await offsetsAt(client, partitions, new Date(since));
    return at((partition) => {
      if (found(partition) >= 0) return found(partition);
      stdout.write(
        `Partition ${partition.partition} from topic ${partition.topic} is empty, without a committed record. Falling back to latest known offset.\n`,
      );
      return endOf(partition);
    });
  }

  const shift = args.has('shift-by') ? Number(args.long('shift-by')) : undefined;
  const plan = args.has('from-file') ? resetPlan(readTextFile(args.value('from-file')!)) : undefined;
  const offsets = at((partition) => {
    if (shift !== undefined) return (committed.get(partitionName(partition))?.offset ?? endOf(partition)) + shift;
    return plan === undefined ? Number(args.long('to-offset')) : plan(partition);
  });
  return offsets.map((offset) => withinLog(offset, startOf(offset), endOf(offset), stdout));
}

function withinLog(wanted: NewOffset, start: number, end: number, stdout: Output): NewOffset {
  // JVM Kafka's tool also warns about offsets that are equal to the start or the end of the log, so the comparisons are
  // strict.
  if (wanted.offset > start && wanted.offset < end) return wanted;
  const isBeyond = wanted.offset >= end;
  const offset = isBeyond ? end : start;
  const reason = isBeyond ? 'higher than latest' : 'lower than earliest';
  stdout.write(`New offset (${wanted.offset}) is ${reason} offset. Value will be set to ${offset}\n`);
  return { ...wanted, offset };
}

/**
 * Parses a reset plan in CSV format. The returned function throws StateError for a partition that is not in the plan.
 *
 * @throws StateError if the plan is empty or invalid.
 */
function resetPlan(text: string): OffsetOf {
  if (text === '') throw new StateError('Error parsing reset plan CSV file. It is empty,');
  const offsets = new Map(
    text
      .split('\n')
      .filter(Boolean)
      .map((line) => {
        const [, topic, partition, offset] = /^([^,]+),(\d+),(-?\d+)\r?$/.exec(line) ?? [];
        if (topic === undefined)
          throw new StateError('Reset plan CSV file is not following the format `TOPIC,PARTITION,OFFSET`.');
        return [`${topic}-${Number(partition)}`, Number(offset)];
      }),
  );
  return (partition) => {
    const offset = offsets.get(partitionName(partition));
    if (offset === undefined) throw new StateError(`the reset plan has no offset for ${partitionName(partition)}`);
    return offset;
  };
}
