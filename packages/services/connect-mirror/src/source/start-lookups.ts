/** Looks up what `planStart` needs. A partition whose lookup fails does not delay the others for long. */
import { partitionName, type Uuid } from '@skarab/base';
import type { Admin } from '@skarab/client';
import type { SourceTaskContext } from '@skarab/connector';
import { fetchOffsets, fetchTopicIds } from '../clients.ts';
import { clientProperties, readsCommitted } from '../core/client-properties.ts';
import { OffsetMap } from '../core/offset-map.ts';
import { downstreamEnd } from '../core/offset-runs.ts';
import type { sourceSettings } from '../core/settings.ts';
import { parsePosition, planStart, type StartFacts, type StartPlan } from '../core/start-plan.ts';
import { FlowStateReader } from '../flow-state.ts';
import { mapTopicOf } from '../map-reader.ts';
import { readTopic } from '../topic-follower.ts';
import type { Blockage, MirroredPartition } from './mirrored-partition.ts';

type Context = SourceTaskContext<typeof sourceSettings>;
type Admins = Readonly<Record<'source' | 'target', Admin>>;

export interface Start {
  readonly partition: MirroredPartition;
  readonly facts: StartFacts;
  readonly plan: Extract<StartPlan, { kind: 'resume' | 'begin' }>;
}

const TIMEOUT_MS = 5000;

const waitsFor = (partition: MirroredPartition, what: string): Blockage => ({
  cause: 'start',
  reason: `${partitionName(partition)} is not replicated, because ${what}.`,
});

/**
 * Yields the partitions that can start, and sets the blockage of the others. Those with a valid position come first,
 * because they need no offsets of the source.
 *
 * @throws the errors of Kafka, if a whole cluster does not respond.
 */
export async function* findStarts(
  context: Context,
  admins: Admins,
  partitions: readonly MirroredPartition[],
): AsyncGenerator<Start> {
  const undecided = new Map<MirroredPartition, StartFacts>();
  function* decide(partition: MirroredPartition, facts: StartFacts): Generator<Start> {
    const plan = planStart(facts);
    if (plan.kind === 'resume' || plan.kind === 'begin') yield { partition, facts, plan };
    else if (plan.kind === 'cycle') {
      const reason = `${partitionName(partition)} is not replicated, because it has records from the target up to offset ${facts.returnedOffset}. Use skarab replicate failover and failback to change the direction.`;
      partition.blockage = { cause: 'cycle', reason };
    } else if (!undecided.has(partition)) undecided.set(partition, facts);
    else partition.blockage = waitsFor(partition, 'it has no leader');
  }

  for (const [partition, facts] of await lookUpFacts(context, admins, partitions)) yield* decide(partition, facts);
  if (undecided.size === 0) return;
  const offsets = await lookUpOffsets(context, admins.source, [...undecided.keys()]);
  for (const [partition, facts] of undecided) yield* decide(partition, { ...facts, offsets: offsets.get(partition) });
}

const consumerProperties = ({ properties }: Context) => clientProperties(properties, 'source', 'consumer', '');
const startsAtLatest = (context: Context): boolean =>
  /latest/i.test(consumerProperties(context)['auto.offset.reset'] ?? '');

async function lookUpFacts(context: Context, { source, target }: Admins, partitions: readonly MirroredPartition[]) {
  const { signal, properties } = context;
  const stored = await context.storedOffsets(partitions.map(({ key }) => key));
  const sourceIds = await fetchTopicIds(
    source,
    partitions.map(({ topic }) => topic),
    { signal },
  );
  const targetIds = await fetchTopicIds(
    target,
    partitions.map(({ remoteTopic }) => remoteTopic),
    { signal },
  );
  const remotes = partitions.map(({ remote }) => remote).filter(({ topic }) => targetIds.has(topic));
  const targetEnds = await fetchOffsets(target, 'latest', remotes, { signal, timeoutMs: TIMEOUT_MS });
  const opposite = await readOppositeFlow(context, source, partitions);
  // With transforms, the records may be routed to another topic.
  const needsCopy = (properties['transforms'] ?? '').trim() === '';

  const found = new Map<MirroredPartition, StartFacts>();
  for (const [index, partition] of partitions.entries()) {
    const sourceId = sourceIds.get(partition.topic);
    const topicId = targetIds.get(partition.remoteTopic);
    const endOffset = targetEnds.get(partitionName(partition.remote));
    const copy = topicId === undefined || endOffset === undefined ? undefined : { topicId, endOffset };
    if (sourceId === undefined) partition.blockage = waitsFor(partition, 'its topic does not exist');
    else if (copy === undefined && needsCopy)
      partition.blockage = waitsFor(
        partition,
        `${partitionName(partition.remote)} does not exist in the target, or has no leader`,
      );
    else
      found.set(partition, {
        stored: parsePosition(stored[index]),
        sourceId,
        target: copy,
        offsets: undefined,
        startsAtLatest: startsAtLatest(context),
        returnedOffset: copy === undefined ? 0 : opposite.returnedOffsetOf(partition, sourceId, copy.topicId),
        isOppositeStopped: opposite.isStopped,
      });
  }
  return found;
}

async function readOppositeFlow(context: Context, source: Admin, partitions: readonly MirroredPartition[]) {
  const map = new OffsetMap(context.settings['offset.runs.max']);
  let isStopped = false;
  if (partitions.some(({ topic, remoteTopic }) => topic === remoteTopic)) {
    // Read the state first. The map of a stopped flow no longer grows.
    await using state = new FlowStateReader(context, 'source');
    isStopped = (await state.read(source)).phase === 'failedOver';
    await readTopic(context, source, mapTopicOf(context.settings, 'source', map));
  }

  const returnedOffsetOf = (partition: MirroredPartition, sourceId: Uuid, targetId: Uuid): number => {
    const runs = map.of(partition).runsOf({ sourceId: targetId, targetId: sourceId });
    return runs?.last === undefined || partition.topic !== partition.remoteTopic ? 0 : downstreamEnd(runs.last);
  };
  return { isStopped, returnedOffsetOf };
}

/**
 * As on the JVM, a partition begins at the committed offset of the consumer's `group.id`, or by `auto.offset.reset`.
 */
async function lookUpOffsets(context: Context, source: Admin, partitions: readonly MirroredPartition[]) {
  const { signal, properties } = context;
  const isolationLevel = readsCommitted(properties) ? 'read_committed' : 'read_uncommitted';
  const options = { signal, timeoutMs: TIMEOUT_MS, isolationLevel } as const;
  const starts = await fetchOffsets(source, 'earliest', partitions, options);
  const initials = startsAtLatest(context) ? await fetchOffsets(source, 'latest', partitions, options) : starts;
  const group = consumerProperties(context)['group.id'];
  const committed = group === undefined ? [] : (await source.listGroupOffsets(group, { signal })).offsets;
  const ofGroup = new Map(committed.map((one) => [partitionName(one), one.offset]));

  return new Map(
    partitions.flatMap((partition) => {
      const name = partitionName(partition);
      const earliest = starts.get(name);
      const initial = ofGroup.get(name) ?? initials.get(name);
      return earliest === undefined || initial === undefined ? [] : [[partition, { earliest, initial }] as const];
    }),
  );
}
