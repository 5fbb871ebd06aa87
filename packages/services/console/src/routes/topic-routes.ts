/**
 * The topic routes. The topic list fetches details from Kafka only for the topics on the current page, and for the
 * column by which it is sorted.
 */

import { partitionName, type Uuid, ZERO_UUID } from '@skarab/base';
import type { ConfigEntry, TopicDescription } from '@skarab/client';
import type { Route } from '@skarab/http';
import { integer, mapOf, maybe, object } from '@skarab/http/api';
import * as v from 'valibot';
import type { Page } from '../api/common.ts';
import type { PartitionRow, TopicDetails, TopicRow } from '../api/topics.ts';
import { isOffline, isOnlyMoving, isUnderMinIsr, isUnderReplicated, MIN_ISR } from '../core/health/partition-rules.ts';
import { ownerOf } from '../core/internal-topics.ts';
import { TOPIC_ORDERS } from '../core/list-orders.ts';
import { sumOf } from '../core/paging.ts';
import { type ClusterView, onlinePartitions } from '../host/cluster-view.ts';
import { ConsoleError, partialResults, unlessKafkaError } from '../host/console-error.ts';
import { readInherited } from '../host/inherited-configs.ts';
import { readReassignments } from '../host/readings.ts';
import { allTopics } from '../host/survey.ts';
import { type Api, FLAG, typed } from './api.ts';
import { configsOf, TIERING } from './broker-routes.ts';
import { listQuery, loadPage } from './lists.ts';

const POLICY = 'cleanup.policy';
const PARTITIONS = maybe(integer(1, 100_000));
const NEW_TOPIC = object({
  name: v.string(),
  partitions: PARTITIONS,
  replicationFactor: maybe(integer(1, 1000)),
  configs: maybe(mapOf(v.string())),
});
const VALUES = maybe(mapOf(v.nullable(v.string())));
const CHANGE = object({ configs: VALUES, former: VALUES, partitions: PARTITIONS });

const valueIn = (configs: readonly ConfigEntry[] | undefined, wanted: string): string | undefined =>
  configs?.find(({ name }) => name === wanted)?.value ?? undefined;

/**
 * Reads the offsets and sizes of `topics`, and the reassignments of `judged`. Resolves with a function that returns the
 * partition rows for a topic.
 */
async function measure(
  view: ClusterView,
  topics: readonly TopicDescription[],
  judged: readonly TopicDescription[],
  isTiered = false,
) {
  const online = onlinePartitions(topics);
  const [starts, ends, locals, sizes, moves] = await Promise.all([
    view.offsets(online, 'earliest'),
    view.offsets(online, 'latest'),
    view.offsets(isTiered ? online : [], 'earliest-local'),
    view.sizes(),
    judged.some(({ partitions }) => partitions.some(isUnderReplicated)) ? readReassignments(view) : undefined,
  ]);
  return ({ name: topic, partitions }: TopicDescription): PartitionRow[] =>
    partitions.map(({ partition, leader, replicas, inSyncReplicas }) => {
      const name = partitionName({ topic, partition });
      const offsets = { startOffset: starts.get(name), endOffset: ends.get(name), localStartOffset: locals.get(name) };
      const addingReplicas = moves?.get(name) ?? [];
      return { partition, leader, replicas, inSyncReplicas, addingReplicas, ...offsets, size: sizes.get(name) };
    });
}

function rowOf(
  { history, clock }: ClusterView,
  topic: TopicDescription,
  partitions: readonly PartitionRow[],
  configs: readonly ConfigEntry[] | undefined,
): TopicRow {
  const lengths = partitions.map(({ startOffset, endOffset }) =>
    startOffset === undefined || endOffset === undefined ? undefined : endOffset - startOffset,
  );

  const minIsr = valueIn(configs, MIN_ISR);

  return {
    name: topic.name,
    isInternal: topic.isInternal,
    owner: ownerOf(topic),
    ...history.throughputOf(topic, clock.nowMs()),
    partitionCount: partitions.length,
    replicationFactor: partitions[0]?.replicas.length ?? 0,
    offlineCount: partitions.filter(isOffline).length,
    underReplicatedCount: partitions.filter((one) => isUnderReplicated(one) && !isOnlyMoving(one, one.addingReplicas))
      .length,
    underMinIsrCount: minIsr === undefined ? undefined : partitions.filter((one) => isUnderMinIsr(one, +minIsr)).length,
    cleanupPolicy: valueIn(configs, POLICY),
    estimatedRecords: sumOf(lengths),
    size: sumOf(partitions.map(({ size }) => size)),
  };
}

/** With a `column`, this leaves out the requests that only other columns need. */
async function rowsOf(view: ClusterView, topics: readonly TopicDescription[], column?: string): Promise<TopicRow[]> {
  const topicsFor = (...columns: string[]) => (column === undefined || columns.includes(column) ? topics : []);
  const queries = topicsFor('state', 'cleanup').map(({ name }) => ({
    type: 'TOPIC' as const,
    name,
    configs: [POLICY, MIN_ISR],
  }));
  const [partitionsOf, described] = await Promise.all([
    measure(view, topicsFor('records'), topicsFor('state')),
    unlessKafkaError(partialResults(view.admin.describeConfigs(queries))),
  ]);
  const configs = new Map(described?.map(({ name, configs }) => [name, configs]));
  return topics.map((topic) => rowOf(view, topic, partitionsOf(topic), configs.get(topic.name)));
}

export function topicRoutes({ route }: Api): Route[] {
  return [
    route(
      'GET /topics',
      'Lists topics',
      { query: { ...listQuery(TOPIC_ORDERS), internal: FLAG }, returns: typed<Page<TopicRow>>() },
      async ({ view }, { query }) => {
        const hasAll = query.internal || query.search !== '';
        const listed = (await view.topicList()).filter((topic) => hasAll || ownerOf(topic) === undefined);
        const load = async (names: readonly string[]) => rowsOf(view, await view.describe(names));
        const loadColumn = async (names: readonly string[], column: string) => {
          const wanted = new Set(names);
          return rowsOf(
            view,
            (await allTopics(view)).described.filter(({ name }) => wanted.has(name)),
            column,
          );
        };
        return loadPage({ names: listed.map(({ name }) => name), orders: TOPIC_ORDERS, load, loadColumn }, query);
      },
    ),
    route(
      'GET /topics/:topic',
      'Describes a topic',
      { returns: typed<TopicDetails>() },
      async ({ cluster, view, param }) => {
        const name = param('topic');
        const topic = await view.topic(name);
        const configs = (
          await unlessKafkaError(view.admin.describeConfigs({ type: 'TOPIC', name }, { includeSynonyms: true }))
        )?.configs;
        const partitions = (await measure(view, [topic], [topic], valueIn(configs, TIERING) === 'true'))(topic);
        const inherited = await readInherited(view, configs ?? []);
        return {
          ...rowOf(view, topic, partitions, configs),
          topicId: topic.topicId,
          partitions,
          configs: configs && configsOf(configs).map((one) => ({ ...one, inherited: inherited.get(one.name) })),
          operations: topic.authorizedOperations ?? [],
          maskedFields: [...cluster.masks.of(name)],
        };
      },
    ),
    route('POST /topics', 'Creates a topic', { body: NEW_TOPIC }, async ({ view, change }, { body }) => {
      const topic = await body();
      await change(topic, () => view.admin.createTopics(topic));
    }),
    route('PATCH /topics/:topic', 'Changes a topic', { body: CHANGE }, async ({ view, param, change }, { body }) => {
      const name = param('topic');
      const { configs = {}, former: seen = {}, partitions } = await body();
      const set = Object.fromEntries(
        Object.entries(configs).flatMap(([key, value]) => (value === null ? [] : [[key, value]])),
      );
      const removed = Object.keys(configs).filter((key) => configs[key] === null);
      const before = await unlessKafkaError(view.admin.describeConfigs({ type: 'TOPIC', name }));
      const former = Object.fromEntries(Object.keys(configs).map((key) => [key, valueIn(before?.configs, key)]));
      await change({ configs, former, partitions }, async () => {
        const stale = Object.keys(seen).find((key) => (valueIn(before?.configs, key) ?? null) !== seen[key]);
        if (stale !== undefined)
          throw new ConsoleError(
            409,
            `${stale} is no longer the value that the page has shown, so nothing was changed.`,
            'Look at the difference again.',
          );
        if (Object.keys(configs).length > 0)
          await view.admin.alterConfigs({ type: 'TOPIC', name, set, delete: removed });
        if (partitions !== undefined) await view.admin.createPartitions({ topic: name, total: partitions });
      });
    }),
    route('DELETE /topics/:topic', 'Deletes a topic', {}, ({ request, view, param, change }) => {
      // Old brokers have no topic IDs.
      const topicId = (request.query.get('topicId') ?? ZERO_UUID) as Uuid;
      const named = (error: Error): never => {
        throw Object.assign(error, { message: error.message.replace(topicId, param('topic')) });
      };
      return change(undefined, () =>
        view.admin.deleteTopics(topicId === ZERO_UUID ? param('topic') : { topicId }).catch(named),
      );
    }),
  ];
}
