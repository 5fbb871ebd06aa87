/** Finds hanging transactions, as kafka-transactions.sh does. */
import type { TopicPartition } from '@skarab/client';
import { nameOf } from '@skarab/client/internal';
import { allEnds, allTopics } from './cluster-lag.ts';
import { type ClusterView, onlinePartitions } from './cluster-view.ts';
import { partialResults } from './console-error.ts';

/**
 * The default of `transaction.max.timeout.ms`. The coordinator would normally have aborted a transaction that has been
 * idle for longer.
 */
const HANGING_MS = 900_000;

/**
 * Resolves with the number of open transactions, and with a list of the hanging transactions, which no coordinator will
 * ever end.
 */
export async function openTransactions(view: ClusterView) {
  const partitions = onlinePartitions(await allTopics(view));
  const [stable, { ends }] = await Promise.all([view.offsets(partitions, 'latest', true), allEnds(view)]);
  const held = partitions.filter(
    (one) => (stable.get(nameOf(one)) ?? Number.POSITIVE_INFINITY) < (ends.get(nameOf(one)) ?? 0),
  );
  const open = await transactionsIn(view, held);
  const count = new Set(open.map(({ producerId }) => producerId)).size;

  // A long idle time does not prove that a transaction hangs. It is computed from the last record's timestamp, which is
  // also old when an application reprocesses old input. So ask the coordinators whether they know the transaction.
  const old = open.filter(({ idleMs }) => idleMs > HANGING_MS);
  if (old.length === 0) return { count, hanging: [] };

  const listed = await view.admin.listTransactions({ producerIds: old.map(({ producerId }) => producerId) });
  const known = await partialResults(
    view.admin.describeTransactions(listed.map(({ transactionalId }) => transactionalId)),
  );

  const isKnown = (one: (typeof old)[number]): boolean =>
    known.some(
      ({ producerId, partitions }) =>
        producerId === one.producerId && partitions.some((place) => nameOf(place) === nameOf(one)),
    );

  const unknown = old.filter((one) => !isKnown(one));
  // Check again, because a transaction that the coordinator does not know may just have ended.
  const still = await transactionsIn(view, [...new Map(unknown.map((one) => [nameOf(one), one])).values()]);
  const hanging = unknown.filter((one) =>
    still.some((now) => nameOf(now) === nameOf(one) && now.startOffset === one.startOffset),
  );
  return { count, hanging };
}

async function transactionsIn(view: ClusterView, places: readonly TopicPartition[]) {
  const described = await view.admin.describeProducers(places.map(({ topic, partition }) => ({ topic, partition })));
  return described.flatMap(({ topic, partition, producers }) =>
    producers.flatMap(({ producerId, transactionStartOffset: startOffset, lastTimestamp }) =>
      startOffset === undefined
        ? []
        : [{ topic, partition, producerId, startOffset, idleMs: view.clock.nowMs() - lastTimestamp }],
    ),
  );
}
