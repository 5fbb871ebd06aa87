/**
 * `find-hanging` of `skarab transactions`. It finds transactions that are open on a partition, although their
 * coordinator does not know them or considers them complete.
 */
import { KafkaError, partitionName, StateError } from '@skarab/base';
import type { ActiveProducer, TopicPartition } from '@skarab/client';
import {
  allResults,
  describeProducers,
  describeTopics,
  describeTransactions,
  listTopics,
  listTransactions,
} from '@skarab/client/admin';
import type { AdminClient } from '../client/admin-client.ts';
import type { ToolContext } from '../kafka-tool.ts';
import { printTable } from '../table.ts';
import { explained } from './explained.ts';

const PARTITIONS_PER_REQUEST = 500;
const DEFAULT_TIMEOUT_MINUTES = 15;
const MS_PER_MINUTE = 60_000;

type Candidate = TopicPartition & { readonly producer: ActiveProducer };

export async function findHanging(context: ToolContext): Promise<void> {
  const { args, connect } = context;
  const topic = args.value('topic');
  const brokerId = args.integer('broker-id');
  const partition = args.integer('partition');
  if (topic === undefined && brokerId === undefined)
    throw new StateError(
      'The `find-hanging` command requires either --topic or --broker-id to limit the scope of the search',
    );
  if (partition !== undefined && topic === undefined)
    throw new StateError('The --partition argument requires --topic to be provided');

  const timeoutMs = (args.integer('max-transaction-timeout') ?? DEFAULT_TIMEOUT_MINUTES) * MS_PER_MINUTE;
  const client = await connect();
  const partitions =
    topic !== undefined && partition !== undefined
      ? [{ topic, partition }]
      : await explained('Failed to describe topics', partitionsOf(client, topic, brokerId));
  const hanging = await hangingAmong(client, await openTransactions(client, partitions, brokerId, timeoutMs));

  const rows = hanging.map(({ topic, partition, producer }) => ({
    Topic: topic,
    Partition: partition,
    ProducerId: producer.producerId,
    ProducerEpoch: producer.producerEpoch,
    CoordinatorEpoch: producer.coordinatorEpoch ?? -1,
    StartOffset: producer.transactionStartOffset!,
    LastTimestamp: producer.lastTimestamp,
    'Duration(min)': Math.floor((Date.now() - producer.lastTimestamp) / MS_PER_MINUTE),
  }));
  const headers = ['Topic', 'Partition', 'ProducerId', 'ProducerEpoch', 'CoordinatorEpoch', 'StartOffset'] as const;
  printTable(context, [...headers, 'LastTimestamp', 'Duration(min)'], rows);
}

/** Returns the partitions of a topic, or of all topics, that have a replica on the given broker. */
async function partitionsOf(
  client: AdminClient,
  topic: string | undefined,
  brokerId: number | undefined,
): Promise<TopicPartition[]> {
  const topics = topic === undefined ? await listTopics(client, { includeInternal: true }) : [{ name: topic }];
  const outcomes = await describeTopics(
    client,
    topics.map(({ name }) => name),
  );
  return allResults(outcomes).flatMap(({ name, partitions }) =>
    partitions
      .filter(({ replicas }) => brokerId === undefined || replicas.includes(brokerId))
      .map(({ partition }) => ({ topic: name, partition })),
  );
}

async function openTransactions(
  client: AdminClient,
  partitions: readonly TopicPartition[],
  brokerId: number | undefined,
  timeoutMs: number,
): Promise<Candidate[]> {
  const candidates: Candidate[] = [];
  for (let at = 0; at < partitions.length; at += PARTITIONS_PER_REQUEST) {
    const batch = partitions.slice(at, at + PARTITIONS_PER_REQUEST);
    const described = await explained(
      `Failed to describe producers for ${batch.length} partitions on broker ${brokerId === undefined ? 'Optional.empty' : `Optional[${brokerId}]`}`,
      describeProducers(client, batch, { brokerId }).then(allResults),
    );
    for (const { producers, ...partition } of described) {
      for (const producer of producers) {
        const isOld = Date.now() - producer.lastTimestamp > timeoutMs;
        if (producer.transactionStartOffset !== undefined && isOld) candidates.push({ ...partition, producer });
      }
    }
  }

  return candidates;
}

async function hangingAmong(client: AdminClient, candidates: readonly Candidate[]): Promise<Candidate[]> {
  if (candidates.length === 0) return [];
  const producerIds = [...new Set(candidates.map(({ producer }) => producer.producerId))];
  const known = await explained(
    `Failed to list transactions for ${producerIds.length} producers`,
    listTransactions(client, { producerIds }),
  );

  /** Maps each producer ID to the partitions to which the coordinator has yet to write a transaction marker. */
  const pending = new Map<number, Set<string>>();
  const ids = known.map(({ transactionalId }) => transactionalId);
  const outcomes = await explained(
    `Failed to describe ${known.length} transactions`,
    describeTransactions(client, ids),
  );

  for (const { transactionalId, producerId } of known) {
    const outcome = outcomes.get(transactionalId)!;
    if (outcome instanceof KafkaError && outcome.code !== 'TRANSACTIONAL_ID_NOT_FOUND')
      await explained(`Failed to describe ${known.length} transactions`, Promise.reject(outcome));
    const partitions = outcome instanceof KafkaError ? [] : outcome.partitions.map(partitionName);
    pending.set(producerId, new Set(partitions));
  }

  return candidates.filter((candidate) => !pending.get(candidate.producer.producerId)?.has(partitionName(candidate)));
}
