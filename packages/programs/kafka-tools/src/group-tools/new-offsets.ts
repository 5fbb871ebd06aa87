/**
 * Computes a group's new offsets from the options --to-earliest, --shift-by and so on.
 * Source: org.apache.kafka.tools.OffsetsUtils.
 */

import { partitionName, StateError } from '@skarab/base';
import type { OffsetSpec, TopicPartition } from '@skarab/client';
import { allResults, listOffsets } from '@skarab/client/admin';
import { type Output, UsageError } from '@skarab/command-line';
import type { AdminClient } from '../client/admin-client.ts';
import { byPartition, leadersOf, topicsOf } from '../client/leader-requests.ts';
import { columns, widthOf } from '../columns.ts';
import { readTextFile } from '../input-file.ts';
import type { ToolContext } from '../kafka-tool.ts';
import { type NewOffset, parseOffsets } from './offsets-csv.ts';
import { RESET_SCENARIOS } from './reset-scenarios.ts';
import { parseDateTime, parseDuration } from './reset-time.ts';
import { parseTopicPartitions } from './topic-partitions.ts';

/**
 * Returns the new offsets of partitions. `committed` holds the current offsets, keyed by `partitionName`.
 *
 * @throws StateError
 * @throws UsageError
 * @throws ApiError
 */
export async function newOffsets(
  client: AdminClient,
  groupId: string,
  partitions: readonly TopicPartition[],
  committed: ReadonlyMap<string, { readonly offset: number }>,
  context: ToolContext,
): Promise<NewOffset[]> {
  const { args } = context;
  const at = (offsetOf: (partition: TopicPartition) => number): NewOffset[] =>
    partitions.map(({ topic, partition }) => ({ topic, partition, offset: offsetOf({ topic, partition }) }));
  const scenario = RESET_SCENARIOS.find((name) => args.has(name));

  switch (scenario) {
    case 'to-offset': {
      const offset = Number(args.long('to-offset'));
      return withinLog(
        client,
        at(() => offset),
        context,
      );
    }
    case 'shift-by': {
      const shift = Number(args.long('shift-by'));
      const shifted = at((partition) => {
        const current = committed.get(partitionName(partition));
        if (current !== undefined) return current.offset + shift;
        throw new UsageError(
          `Cannot shift offset for partition ${partitionName(partition)} since there is no current committed offset`,
        );
      });
      return withinLog(client, shifted, context);
    }
    case 'to-earliest':
      return at(await offsetsAt(client, partitions, 'earliest'));
    case 'to-latest':
      return at(await offsetsAt(client, partitions, 'latest'));
    case 'to-current': {
      const others = partitions.filter((partition) => !committed.has(partitionName(partition)));
      const endOf = await offsetsAt(client, others, 'latest');
      return at((partition) => committed.get(partitionName(partition))?.offset ?? endOf(partition));
    }
    case 'to-datetime':
      return at(await offsetsSince(client, partitions, parseDateTime(args.values('to-datetime')[0]!), context));
    case 'by-duration': {
      const since = Date.now() - parseDuration(args.value('by-duration')!);
      return at(await offsetsSince(client, partitions, since, context));
    }
    case 'from-file': {
      const groups = args.values('group');
      const offsets = parseOffsets(
        readTextFile(args.values('from-file')[0]!),
        groups.length === 1 ? groups[0] : undefined,
      );
      const own = offsets.filter(({ group }) => group === groupId);
      if (own.length === 0) context.stdout.write(`\nError: No reset plan for group ${groupId} found.\n`);
      return withinLog(
        client,
        own.map(({ topic, partition, offset }) => ({ topic, partition, offset })),
        context,
      );
    }
    default:
      throw new UsageError(
        `Option '[reset-offsets]' requires one of the following scenarios: [${RESET_SCENARIOS.map((name) => `[${name}]`).join(', ')}]`,
      );
  }
}

/**
 * Resolves arguments such as `orders` or `orders:0,1` to a sorted list of partitions.
 *
 * @throws UsageError
 * @throws ApiError
 */
export async function namedPartitions(client: AdminClient, texts: readonly string[]): Promise<TopicPartition[]> {
  const [some, whole] = [true, false].map((hasIds) => texts.filter((text) => text.includes(':') === hasIds));
  return sortPartitions([...some!.flatMap(parseTopicPartitions), ...(await leadersOf(client, whole!)).values()]);
}

export const sortPartitions = <Partition extends TopicPartition>(partitions: readonly Partition[]): Partition[] =>
  partitions.toSorted(byPartition);

/** @throws StateError if a partition does not exist or has no leader. */
export async function checkPartitions(client: AdminClient, partitions: readonly TopicPartition[]): Promise<void> {
  const leaders = await leadersOf(client, topicsOf(partitions));
  const names = partitions.map(partitionName);
  const unknown = names.filter((name) => !leaders.has(name));
  if (unknown.length > 0) throw new StateError(`The partitions "${unknown.join(',')}" do not exist`);
  const leaderless = names.filter((name) => leaders.get(name)!.leader === null);
  if (leaderless.length > 0) throw new StateError(`The partitions "${leaderless.join(',')}" have no leader`);
}

/**
 * Looks up the offset of each partition for an `OffsetSpec`, or -1 if no record matches.
 *
 * @throws the error of the first partition that failed.
 */
export async function offsetsAt(
  client: AdminClient,
  partitions: readonly TopicPartition[],
  at: OffsetSpec,
): Promise<(partition: TopicPartition) => number> {
  const found = allResults(
    await listOffsets(
      client,
      partitions.map(({ topic, partition }) => ({ topic, partition, at })),
    ),
  );
  const offsets = new Map(found.map((listed) => [partitionName(listed), listed.offset]));
  return (partition) => offsets.get(partitionName(partition)) ?? -1;
}

/**
 * Like `offsetsAt` for a timestamp, but returns the end of the log for partitions without a record at or after that
 * time.
 */
async function offsetsSince(
  client: AdminClient,
  partitions: readonly TopicPartition[],
  timeMs: number,
  { stdout }: ToolContext,
): Promise<(partition: TopicPartition) => number> {
  const offsetOf = await offsetsAt(client, partitions, new Date(timeMs));
  const without = partitions.filter((partition) => offsetOf(partition) < 0);
  for (const { topic, partition } of without)
    stdout.write(`\nWarn: Partition ${partition} from topic ${topic} is empty. Falling back to latest known offset.\n`);
  const endOf = await offsetsAt(client, without, 'latest');
  return (partition) => {
    const offset = offsetOf(partition);
    return offset < 0 ? endOf(partition) : offset;
  };
}

/** Clamps each offset to the range between the log start offset and the log end offset. */
async function withinLog(
  client: AdminClient,
  offsets: readonly NewOffset[],
  { stderr }: ToolContext,
): Promise<NewOffset[]> {
  const startOf = await offsetsAt(client, offsets, 'earliest');
  const endOf = await offsetsAt(client, offsets, 'latest');
  return offsets.map((wanted) => {
    const start = startOf(wanted);
    const end = endOf(wanted);
    const isBeyond = wanted.offset > end;
    if (!isBeyond && wanted.offset >= start) return wanted;
    const offset = isBeyond ? end : start;
    stderr.write(
      `New offset (${wanted.offset}) is ${isBeyond ? 'higher than latest' : 'lower than earliest'} offset for topic partition ${partitionName(wanted)}. Value will be set to ${offset}\n`,
    );
    return { ...wanted, offset };
  });
}

export function printNewOffsets(
  groupIds: readonly string[],
  plan: readonly (NewOffset & { readonly group: string })[],
  stdout: Output,
): void {
  const topics = plan.map(({ topic }) => topic);
  const widths = [widthOf(groupIds, 15), widthOf(topics, 15), 10];
  if (groupIds.length > 0) stdout.write(`\n${columns(['GROUP', 'TOPIC', 'PARTITION', 'NEW-OFFSET'], widths)}`);
  for (const { group, topic, partition, offset } of plan)
    stdout.write(`\n${columns([group, topic, partition, offset], widths)}`);
  stdout.write('\n');
}
