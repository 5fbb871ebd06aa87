/** Prints the offsets of the selected partitions. */
import { KafkaError, partitionName, StateError } from '@skarab/base';
import type { OffsetSpec, TopicPartition } from '@skarab/client';
import { listOffsets } from '@skarab/client/admin';
import { apiException } from '../client/api-exception.ts';
import { topicPattern } from '../topic-pattern.ts';
import { allTopics } from '../topics/find-topics.ts';
import type { GetOffsetsContext } from './get-offsets-options.ts';

/** The named values of `--time`. They stand for the timestamps -1, -2 and so on, in this order. */
const NAMED_TIMES = [
  ...(['latest', 'earliest', 'max-timestamp', 'earliest-local', 'latest-tiered', 'earliest-pending-upload'] as const),
];
/** The latest time that a `Date` can represent. */
const MAX_TIME_MS = 8.64e15;

export async function getOffsets({ args, stdout, stderr, connect }: GetOffsetsContext): Promise<void> {
  const list = args.value('topic-partitions');
  if (list !== undefined && (args.has('topic') || args.has('partitions')))
    throw new StateError('--topic-partitions cannot be used with --topic or --partitions');

  const at = parseTime(args.value('time') ?? 'latest');
  const isSelected =
    list === undefined
      ? partitionFilter(args.value('topic') ?? '.*', args.value('partitions'))
      : parseTopicPartitions(list);
  const client = await connect();

  const partitions = (await allTopics(client))
    .filter(({ isInternal }) => !(isInternal && args.has('exclude-internal-topics')))
    .flatMap(({ name, partitions }) =>
      partitions.map(({ partitionIndex }) => ({ topic: name, partition: partitionIndex })),
    )
    .filter(isSelected)
    .map((partition) => ({ ...partition, at }));
  if (partitions.length === 0) throw new StateError('Could not match any topic-partitions with the specified filters');
  const offsets = await listOffsets(client, partitions);

  for (const partition of partitions.sort((a, b) => (partitionName(a) < partitionName(b) ? -1 : 1))) {
    const outcome = offsets.get(partitionName(partition))!;
    if (outcome instanceof KafkaError) {
      const reason = apiException(outcome);
      stderr.write(`Skip getting offsets for topic-partition ${partitionName(partition)} due to error: ${reason}\n`);
    } else if (outcome.offset !== -1) {
      const { topic, partition: id } = partition;
      stdout.write(
        args.has('json')
          ? `${JSON.stringify({ topic, partition: id, offset: outcome.offset })}\n`
          : `${topic}:${id}:${outcome.offset}\n`,
      );
    }
  }
}

/** @throws StateError */
function parseTime(text: string): OffsetSpec {
  const time = /^[+-]?\d+$/.test(text) ? Number(text) : undefined;
  const named = time === undefined ? NAMED_TIMES.find((name) => name === text) : NAMED_TIMES[-time - 1];
  if (named !== undefined) return named;
  if (time !== undefined) return new Date(Math.min(time, MAX_TIME_MS));
  throw new StateError(
    `Malformed time argument ${text}. Please use -1 or latest / -2 or earliest / -3 or max-timestamp / -4 or earliest-local / -5 or latest-tiered / -6 or earliest-pending-upload, or a specified long format timestamp`,
  );
}

/** @throws StateError */
function partitionFilter(topic: string, ids: string | undefined): (partition: TopicPartition) => boolean {
  const matches = topicPattern(topic);
  const wanted = new Set(ids ? ids.split(',') : []);
  if (![...wanted].every((id) => /^[+-]?\d+$/.test(id)))
    throw new StateError(`--partitions expects a comma separated list of numeric partition ids, but received: ${ids}`);
  return ({ topic, partition }) => matches(topic) && (wanted.size === 0 || wanted.has(String(partition)));
}

/**
 * Parses `orders:0,logs:2-5,.*:-3`.
 *
 * @throws StateError
 */
function parseTopicPartitions(list: string): (partition: TopicPartition) => boolean {
  const rules = list.split(',').map((rule) => {
    const match = /^([^:,]*)(?::(?:(\d*)|(\d*)-(\d*)))?$/.exec(rule);
    if (match === null) throw new StateError(`Invalid rule specification: ${rule}`);
    const [, topic, only, from, to] = match;
    const matches = topicPattern(topic || '.*');
    const first = Number(only || from || 0);
    const end = only ? first + 1 : to ? Number(to) : Number.POSITIVE_INFINITY;
    return ({ topic, partition }: TopicPartition) => matches(topic) && partition >= first && partition < end;
  });
  return (partition) => rules.some((isMatch) => isMatch(partition));
}
