/**
 * Runs `skarab rebuild-tiered`: creates the topics, writes the metadata of their segments, and waits for the brokers.
 *
 * The leaders of the created topics accept no records until the remote log metadata has every segment, so an
 * interrupted run does no harm.
 */
import { foregroundClock, StateError, sleep } from '@skarab/base';
import type { ProgramContext } from '@skarab/command-line';
import { RESTORE_LEADER_EPOCH, RESTORE_TOPIC_ID } from '@skarab/config';
import {
  encodeSegmentEvent,
  metadataPartitionOf,
  NO_BROKER,
  planRebuild,
  REMOTE_LOG_METADATA_TOPIC,
  type RemoteSegment,
  SegmentState,
  type TopicPlan,
} from '@skarab/tiered';
import { type Inspection, withInspection } from './inspection.ts';
import type { InspectionRequest } from './inspection-options.ts';
import { reportOf, textOf } from './rebuild-report.ts';

interface RebuildRequest extends InspectionRequest {
  /** The names or IDs of the topics to rebuild. An empty list selects all. */
  readonly topics: readonly string[];
  readonly createsTopics: boolean;
  readonly partitionCount: number | undefined;
  readonly replicationFactor: number | undefined;
  readonly timeoutMs: number;
  readonly isDryRun: boolean;
  readonly isJson: boolean;
}

/**
 * Rebuilt topics get unlimited retention. Their former retention is unknown, and the cluster's default would delete old
 * records at once.
 */
const NEW_CONFIGS = {
  'remote.storage.enable': 'true',
  'cleanup.policy': 'delete',
  'retention.ms': '-1',
  'retention.bytes': '-1',
};
const SEGMENTS_PER_SEND = 1000;
const POLL_MS = 100;

/** Resolves with the exit code. */
export function rebuild(request: RebuildRequest, context: ProgramContext): Promise<number> {
  return withInspection(request, context, async (inspection) => {
    const { progress } = inspection;
    const onProgress = (what: string, done: number, total: number): void =>
      Number.isFinite(total) ? progress.update(what, done, total) : progress.show(`${what}: ${done} objects`, 0);
    const plans = (await planRebuild({ ...inspection, ...request, onProgress })).map((plan) => sized(plan, request));
    const absent = request.topics.find(
      (wanted) => !plans.some(({ name, topicId }) => wanted === name || wanted === topicId),
    );
    if (absent !== undefined || plans.length === 0)
      throw new StateError(
        `The store has no segment${absent ? ` of the topic ${absent}` : ''}. Check its bucket and prefix`,
      );

    // Have the controller validate all topics before the first one is created.
    const created = plans.filter(({ action }) => action === 'create');
    for (const validateOnly of request.isDryRun ? [true] : [true, false])
      for (const plan of created) await create(plan, request, inspection, validateOnly);
    if (!request.isDryRun)
      await writeMetadata(
        plans.flatMap(({ partitions }) => partitions.flatMap(({ added }) => added)),
        inspection,
      );
    const silent = request.isDryRun ? [] : await silentTopics(plans, request.timeoutMs, inspection);

    progress.clear();
    const report = reportOf(plans, { ...request, silent });
    context.stdout.write(request.isJson ? `${JSON.stringify(report, null, 2)}\n` : textOf(report));
    return report.isComplete ? 0 : 1;
  });
}

/**
 * Applies `--partitions`.
 *
 * @throws StateError if that would leave out segments.
 */
function sized(plan: TopicPlan, { partitionCount }: RebuildRequest): TopicPlan {
  if (plan.action !== 'create' || partitionCount === undefined) return plan;
  if (partitionCount >= plan.partitionCount) return { ...plan, partitionCount };
  throw new StateError(`The store has ${plan.partitionCount} partitions of the topic ${plan.name}; raise --partitions`);
}

async function create(
  plan: TopicPlan,
  request: RebuildRequest,
  { admin }: Inspection,
  validateOnly: boolean,
): Promise<void> {
  const { name, topicId, partitionCount: partitions, leaderEpoch } = plan;
  const configs = { ...NEW_CONFIGS, [RESTORE_TOPIC_ID]: topicId, [RESTORE_LEADER_EPOCH]: String(leaderEpoch) };
  await admin.createTopics(
    { name, partitions, replicationFactor: request.replicationFactor, configs },
    { validateOnly },
  );
}

async function writeMetadata(
  segments: readonly RemoteSegment[],
  { kafka, admin, progress }: Inspection,
): Promise<void> {
  if (segments.length === 0) return;
  const topic = REMOTE_LOG_METADATA_TOPIC;
  const partitionCount = (await admin.describeTopics(topic)).partitions.length;
  // Duplicate metadata records do no harm, but the two metadata records of a segment must keep their order.
  const producer = kafka.producer({ acks: 'all', idempotence: true });

  const send = (segment: RemoteSegment): Promise<unknown>[] =>
    [SegmentState.COPY_STARTED, SegmentState.COPY_FINISHED].map((state) => {
      const partition = metadataPartitionOf(segment.topicId, segment.partition, partitionCount);
      const value = encodeSegmentEvent({ ...segment, state }, NO_BROKER, foregroundClock.nowMs());
      return producer.send({ topic, partition, value });
    });

  try {
    for (let done = 0; done < segments.length; done += SEGMENTS_PER_SEND) {
      progress.update('Writing the metadata', done, segments.length);
      await Promise.all(segments.slice(done, done + SEGMENTS_PER_SEND).flatMap(send));
    }
  } finally {
    await producer.close();
  }
}

/**
 * Waits for the brokers to serve the topics. Returns the names of the topics that still have a partition without
 * offsets after the timeout.
 */
async function silentTopics(
  plans: readonly TopicPlan[],
  timeoutMs: number,
  { cluster, progress }: Inspection,
): Promise<string[]> {
  const endMs = foregroundClock.monotonicMs() + timeoutMs;
  const names = plans.filter(({ action }) => action !== 'skip').map(({ name }) => name);
  let silent = names;
  while (silent.length > 0 && foregroundClock.monotonicMs() < endMs) {
    progress.update('Waiting for the brokers', names.length - silent.length, names.length);
    const offsets = await Promise.all(silent.map((name) => cluster.offsets(name)));
    silent = silent.filter((_, index) => offsets[index] === 'unknown');
    if (silent.length > 0) await sleep(foregroundClock, POLL_MS);
  }
  return silent;
}
