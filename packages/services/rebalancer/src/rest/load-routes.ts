/** The endpoints that describe the cluster: `load`, `partition_load` and `kafka_cluster_state`. */
import type { Steps } from '@skarab/base';
import { HttpError } from '@skarab/http';
import { ANY_OBJECT, asIs, type DeclaredRoute, type QueryOf } from '@skarab/http/api';
import { type ClusterSnapshot, NO_TRAFFIC } from '../core/cluster/snapshot.ts';
import { buildModel, NO_RESTRICTIONS } from '../core/model/build-model.ts';
import type { ClusterModel } from '../core/model/model.ts';
import { Resource, WHOLE_CPU } from '../core/model/resources.ts';
import { brokerLines } from '../core/proposal/proposal-text.ts';
import { buildBrokerReport, loadOf } from '../core/proposal/reports.ts';
import { finishInSlices } from '../host/context.ts';
import { topicMatcher } from '../host/rebalancer.ts';
import { buildClusterStateResponse } from './cluster-state.ts';
import { COMMON, count, flag, ids, SAMPLING, text } from './parameters.ts';
import { KIB, loadJson, MIB } from './proposal-json.ts';
import { linesResponse, listResponse, respond } from './responses.ts';
import type { RestContext } from './rest-context.ts';

const { allow_capacity_estimation } = SAMPLING;
const TOPIC = text('A regular expression for the topics. Default: all.');
const LOAD = {
  ...COMMON,
  allow_capacity_estimation,
  capacity_only: flag('The load is listed beside the capacity with either value.'),
  populate_disk_info: flag('Whether each broker lists its disks. Default: false.'),
};
const PARTITIONS = {
  ...COMMON,
  allow_capacity_estimation,
  resource: text('What the partitions are sorted by: disk, cpu, nw_in or nw_out. Default: disk.'),
  min_valid_partition_ratio: text('All partitions are used with any value.'),
  avg_load: flag('The load is a moving mean with either value, unless max_load is set.'),
  max_load: flag('Whether the network loads are the remembered peaks. Default: false.'),
  entries: count('The maximum number of partitions to list.'),
  topic: TOPIC,
  partition: text('A partition, or a range such as 0-9.'),
  brokerid: ids('Only the partitions that these brokers lead are listed.'),
};
const CLUSTER = {
  ...COMMON,
  topic: TOPIC,
  verbose: flag('Whether healthy partitions are listed too. Default: false.'),
};

const SORTED_BY = new Map<string, Resource>([
  ['disk', Resource.DISK],
  ['cpu', Resource.CPU],
  ['nw_in', Resource.NETWORK_IN],
  ['networkinbound', Resource.NETWORK_IN],
  ['nw_out', Resource.NETWORK_OUT],
  ['networkoutbound', Resource.NETWORK_OUT],
]);

export function loadRoutes({ route, rebalancer, context }: RestContext): DeclaredRoute[] {
  const inSlices = <Result>(work: Steps<Result>) => finishInSlices(work, context.clock);
  const withModel = <Result>(
    use: (model: ClusterModel, snapshot: ClusterSnapshot) => Steps<Result>,
    usesPeaks = false,
  ): Promise<Result> =>
    rebalancer.withSample(async (snapshot) =>
      inSlices(
        use(await inSlices(buildModel(snapshot, { ...NO_RESTRICTIONS, usesPeaks }, rebalancer.settings)), snapshot),
      ),
    );

  return [
    route('GET /load', 'Describes the load of the brokers', { query: LOAD, returns: ANY_OBJECT }, (_, { query }) =>
      withModel(function* (model) {
        const reports = model.brokers
          .slice(0, -1)
          .map((one) => buildBrokerReport(one, loadOf(model, one.index), loadOf(model, one.index)));
        if (!query.json) return asIs(linesResponse(brokerLines(reports)));
        const { hosts, brokers } = loadJson(reports, 'before', rebalancer.settings);
        for (const [index, broker] of brokers.entries()) {
          if (query.populate_disk_info) Object.assign(broker, { DiskState: diskStates(model, index) });
          yield;
        }
        return asIs(respond(query, { hosts, brokers }));
      }),
    ),
    route(
      'GET /partition_load',
      'Lists the partitions by their load',
      { query: PARTITIONS, returns: ANY_OBJECT },
      async (_, { query }) =>
        asIs(
          listResponse(
            {},
            'records',
            await withModel((model, snapshot) => partitionLoads(model, snapshot, query), query.max_load),
          ),
        ),
    ),
    route(
      'GET /kafka_cluster_state',
      'Describes the replicas and their health',
      { query: CLUSTER, returns: ANY_OBJECT },
      (_, { query }) =>
        rebalancer.withSample(async (snapshot) => {
          const topics = topicMatcher(snapshot)(query.topic ?? '.*');
          return asIs(await inSlices(buildClusterStateResponse(snapshot, topics, query.verbose === true)));
        }),
    ),
  ];
}

function diskStates(model: ClusterModel, broker: number): object {
  const entries = model.brokers[broker]!.disks.map(({ index, state, load }) => {
    const replicas = model.replicasOn[broker]!.filter((replica) => model.diskOf[replica] === index);
    const share = state.totalBytes === 0 ? 0 : load / state.totalBytes;
    const stats = {
      DiskMB: state.isOnline ? load / MIB : 'DEAD',
      DiskPct: state.isOnline ? 100 * share : 'DEAD',
      NumLeaderReplicas: replicas.filter((replica) => model.isLeader(replica)).length,
      NumReplicas: replicas.length,
    };
    return [state.path, stats];
  });
  return Object.fromEntries(entries);
}

/**
 * Returns the rows of `partition_load`, highest load first.
 *
 * @throws HttpError
 * @throws RebalanceError
 */
function* partitionLoads(
  model: ClusterModel,
  snapshot: ClusterSnapshot,
  query: QueryOf<typeof PARTITIONS>,
): Steps<Iterable<object>> {
  const resource = SORTED_BY.get(query.resource?.toLowerCase() ?? 'disk');
  const [range, first = '0', last = query.partition ?? 'Infinity'] =
    /^(?:(\d+)(?:-(\d+))?)?$/.exec(query.partition ?? '') ?? [];
  if (resource === undefined) throw new HttpError(400, 'resource must be disk, cpu, nw_in or nw_out');
  if (range === undefined) throw new HttpError(400, 'partition must be a number, or a range such as 0-9');

  const topics = topicMatcher(snapshot)(query.topic ?? '.*');
  const weight = (index: number, of: Resource): number => model.weights[model.rowOf(model.leaderOf[index]!) + of]!;
  const selected: number[] = [];

  for (const [index, { partition, leader }] of model.partitions.entries()) {
    const isInRange = partition >= Number(first) && partition <= Number(last);
    if (
      isInRange &&
      topics.has(model.topics[model.topicOf[index]!]!.name) &&
      (query.brokerid?.includes(leader) ?? true)
    )
      selected.push(index);
    if (index % 1024 === 0) yield;
  }

  const sorted = yield* sortInSteps(selected, (a, b) => weight(b, resource) - weight(a, resource));

  return sorted
    .values()
    .take(query.entries ?? Infinity)
    .map((index) => {
      const { partition, leader, replicas, rates = NO_TRAFFIC } = model.partitions[index]!;
      return {
        topic: model.topics[model.topicOf[index]!]!.name,
        partition,
        leader,
        followers: replicas.filter((id) => id !== leader),
        cpu: (100 * weight(index, Resource.CPU)) / WHOLE_CPU,
        networkInbound: weight(index, Resource.NETWORK_IN) / KIB,
        networkOutbound: weight(index, Resource.NETWORK_OUT) / KIB,
        disk: weight(index, Resource.DISK) / MIB,
        msg_in: rates.records,
      };
    });
}

/**
 * A merge sort that can yield to the event loop. The final `sort` is cheap, because V8 merges two sorted runs in linear
 * time.
 */
function* sortInSteps(items: readonly number[], compare: (a: number, b: number) => number): Steps<number[]> {
  yield;
  if (items.length <= 2048) return items.toSorted(compare);
  const half = items.length >>> 1;
  const left = yield* sortInSteps(items.slice(0, half), compare);
  return left.concat(yield* sortInSteps(items.slice(half), compare)).sort(compare);
}
