/** Finds transactions that stay open or hang, and so block the consumers of committed records. */
import { partitionName, ZERO_UUID } from '@skarab/base';
import type { TopicPartition } from '@skarab/client';
import type { CheckResult } from '../api/health.ts';
import { buildCheckResult, type Finding, unknownFinding } from '../core/health/findings.ts';
import { type OldTransaction, transactionFindings } from '../core/health/transaction-rules.ts';
import { counted } from '../core/health/wording.ts';
import { type Reading, Unknown } from '../core/reading.ts';
import type { ClusterView } from '../host/cluster-view.ts';
import { read, readEach } from '../host/console-error.ts';
import { readEnds, readOffsets } from '../host/readings.ts';
import { allLogs } from '../host/survey.ts';

/** A partition whose last stable offset, `startOffset`, is below its end. */
interface Blocked extends TopicPartition {
  readonly startOffset: number;
}

interface Producer {
  readonly producerId: number;
  readonly lastTimestamp: number;
}

/**
 * The topics that had no open transaction, by ID, with the sum of their end offsets at that time. While that sum stays
 * the same, no transaction has begun.
 */
const settledTopics = new WeakMap<ClusterView, ReadonlyMap<string, number | undefined>>();

export async function checkTransactions(view: ClusterView): Promise<CheckResult> {
  const { all, topics, logs } = await allLogs(view);
  const settled = settledTopics.get(view) ?? new Map<string, number | undefined>();
  const described = all.described.filter((_, index) => {
    const { topicId, appended } = topics[index]!;
    return appended === undefined || topicId === ZERO_UUID || settled.get(topicId) !== appended;
  });
  const stable = await readEnds(view, described, 'read_committed');

  const unknown = new Map(all.undescribed);
  const blocked = [] as Blocked[];
  for (const { name: topic, partitions } of described)
    for (const { partition } of partitions) {
      const name = partitionName({ topic, partition });
      const end = logs.ends(name);
      const startOffset = stable(name);
      if (end instanceof Unknown) unknown.set(topic, end);
      else if (startOffset instanceof Unknown) unknown.set(topic, startOffset);
      else if (startOffset < end) blocked.push({ topic, partition, startOffset });
    }

  const open = new Set([...unknown.keys(), ...blocked.map(({ topic }) => topic)]);
  settledTopics.set(
    view,
    new Map(topics.filter(({ name }) => !open.has(name)).map((one) => [one.topicId, one.appended])),
  );

  const { warningMs } = view.history;
  const findings: Finding[] = [
    ...(await describeOld(view, blocked)).flatMap((one) => transactionFindings(one, warningMs)),
    ...[...unknown].map(([name, why]) =>
      unknownFinding(why, 'transaction state', 'topic', name, { to: 'topic', name }),
    ),
  ];
  const none = unknown.size === 0 ? 'None open' : 'Not all known';
  return buildCheckResult(blocked.length === 0 ? none : `Open in ${counted(blocked.length, 'partition')}`, findings);
}

/** Describes the transactions that began with an old record. Ruling out the others needs no READ permission. */
async function describeOld(view: ClusterView, blocked: readonly Blocked[]): Promise<OldTransaction[]> {
  const firstYoung = await readOffsets(view, blocked, new Date(view.clock.nowMs() - view.history.warningMs));
  const old = blocked.filter((one) => {
    const offset = firstYoung(partitionName(one));
    return offset instanceof Unknown || offset === -1 || offset > one.startOffset;
  });

  const coordinatedIn = await askCoordinators(view, old, await readProducers(view, old));
  // Read the producers again, because a transaction that no coordinator knows may just have ended.
  const producerIn = await readProducers(view, old);
  return old.flatMap((one): OldTransaction[] => {
    const producer = producerIn(one);
    const coordinated = coordinatedIn(one);
    if (producer === null) return [];
    if (producer instanceof Unknown) return [{ ...one, details: producer }];
    if (coordinated instanceof Unknown) return [{ ...one, details: coordinated }];
    return [{ ...one, details: { idleMs: Math.max(0, view.clock.nowMs() - producer.lastTimestamp), coordinated } }];
  });
}

/** The result is the producer of a partition's oldest open transaction, or null if that transaction has ended. */
async function readProducers(view: ClusterView, places: readonly Blocked[]) {
  const partitions = places.map(({ topic, partition }) => ({ topic, partition }));
  const described = await readEach(view.admin.describeProducers(partitions), partitionName);
  return (place: Blocked): Reading<Producer> | null => {
    const found = described(partitionName(place));
    if (found instanceof Unknown) return found;
    // Retention can move the last stable offset past the start of the transaction.
    const isOldest = ({ transactionStartOffset: start }: (typeof found.producers)[number]): boolean =>
      start !== undefined && start <= place.startOffset;
    return found.producers.find(isOldest) ?? null;
  };
}

async function askCoordinators(
  { admin, clock }: ClusterView,
  places: readonly Blocked[],
  producerIn: (place: Blocked) => Reading<Producer> | null,
) {
  const producerIds = places
    .map(producerIn)
    .flatMap((one) => (one === null || one instanceof Unknown ? [] : one.producerId));
  const listed = producerIds.length === 0 ? [] : await read(admin.listTransactions({ producerIds }));
  const ids = new Map(listed instanceof Unknown ? [] : listed.map((one) => [one.producerId, one.transactionalId]));
  const described = await readEach(admin.describeTransactions([...ids.values()]), (one) => one.transactionalId);

  return (place: Blocked): Reading<{ transactionalId: string; openMs: number }> | null => {
    const producer = producerIn(place);
    if (producer === null || producer instanceof Unknown) return producer;
    if (listed instanceof Unknown) return listed;
    const transactionalId = ids.get(producer.producerId);
    if (transactionalId === undefined) return null;

    const found = described(transactionalId);
    if (found instanceof Unknown) return found.code === 'TRANSACTIONAL_ID_NOT_FOUND' ? null : found;
    if (!found.partitions.some((one) => partitionName(one) === partitionName(place))) return null;
    return { transactionalId, openMs: clock.nowMs() - (found.startTimestamp ?? clock.nowMs()) };
  };
}
