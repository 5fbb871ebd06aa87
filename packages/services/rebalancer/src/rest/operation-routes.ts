/** The endpoints that compute proposals, execute them and stop them. */
import { HttpError, type HttpRequest } from '@skarab/http';
import { ANY_OBJECT, asIs, check, type DeclaredRoute, mapOf, noted, object, type QueryOf } from '@skarab/http/api';
import * as v from 'valibot';
import type { DiskName, Operation } from '../core/proposal/request.ts';
import {
  BROKERS,
  COMMON,
  count,
  DEMOTION,
  EXECUTION,
  flag,
  ids,
  LIMITS,
  PROPOSAL,
  parseLimits,
  THROTTLED,
  text,
} from './parameters.ts';
import { respond } from './responses.ts';
import { checkAdmin, type RestContext } from './rest-context.ts';
import { runTask } from './run-task.ts';

const TASK = {
  returns: ANY_OBJECT,
  statuses: [200, 202],
  headers: { 'User-Task-ID': 'The ID from a response with the status 202, to wait for the same task again.' },
};
const DISKS = {
  rebalance_disk: flag('Whether replicas move only between the disks of their brokers. Default: false.'),
};
const FACTOR = {
  topic: text('A regular expression for the topics.'),
  replication_factor: count('Their new replication factor.'),
  skip_rack_awareness_check: flag('Replicas are spread as evenly as the racks allow with either value.'),
};
const FACTORS = object({ replication_factor: object({ topic_by_replication_factor: mapOf(v.string()) }) });

export function operationRoutes(rest: RestContext): DeclaredRoute[] {
  const post = <Extra extends v.ObjectEntries>(
    name: string,
    summary: string,
    extra: Extra,
    operationOf: (query: QueryOf<Extra>, request: HttpRequest) => Operation | 'undo' | Promise<Operation>,
  ): DeclaredRoute =>
    rest.route(
      `POST /${name}`,
      summary,
      { ...TASK, query: { ...EXECUTION, ...(extra as object) } },
      async (request, { query }) =>
        asIs(await runTask(rest, request, query, () => operationOf(query as QueryOf<Extra>, request))),
    );

  const rebalance = (query: QueryOf<typeof DISKS>): Operation => ({
    kind: query.rebalance_disk ? 'rebalance-disks' : 'rebalance',
  });

  const onBrokers =
    (kind: 'add-brokers' | 'remove-brokers') =>
    ({ brokerid }: { readonly brokerid: number[] }): Operation => ({ kind, brokers: brokerid });
  const logDirs = noted('Disks such as 1-/data/b. Separate them with commas.', v.string());

  return [
    rest.route(
      'GET /proposals',
      'Proposes a rebalance',
      { ...TASK, query: { ...PROPOSAL, ...DISKS } },
      async (request, { query }) => asIs(await runTask(rest, request, query, () => rebalance(query))),
    ),
    post('rebalance', 'Rebalances the cluster', DISKS, rebalance),
    post(
      'add_broker',
      'Moves replicas to new brokers',
      { brokerid: BROKERS, throttle_added_broker: THROTTLED },
      onBrokers('add-brokers'),
    ),
    post(
      'remove_broker',
      'Moves all replicas off brokers',
      { brokerid: BROKERS, throttle_removed_broker: THROTTLED },
      onBrokers('remove-brokers'),
    ),
    post('demote_broker', 'Moves leadership off brokers', { brokerid: BROKERS, ...DEMOTION }, (query) => ({
      kind: 'demote-brokers',
      brokers: query.brokerid,
      skipsUnderReplicated: query.skip_urp_demotion ?? true,
      skipsFollowers: query.exclude_follower_demotion ?? true,
    })),
    post('remove_disks', 'Moves all replicas off disks', { brokerid_and_logdirs: logDirs }, (query) => ({
      kind: 'remove-disks',
      disks: query.brokerid_and_logdirs.split(',').map(diskName),
    })),
    post('fix_offline_replicas', 'Replaces the replicas on dead brokers and failed disks', {}, () => ({
      kind: 'fix-offline-replicas',
    })),
    post('topic_configuration', 'Changes the replication factor of topics', FACTOR, factorChange),
    post('undo', 'Reverses the latest execution', {}, () => 'undo'),
    stopRoute(rest),
    adminRoute(rest),
  ];
}

function adminRoute(rest: RestContext): DeclaredRoute {
  const changeable = {
    ...LIMITS,
    drop_recently_removed_brokers: ids('Removed brokers that may get replicas again.'),
    drop_recently_demoted_brokers: ids('Demoted brokers that may get leaders again.'),
  };

  return rest.route(
    'POST /admin',
    'Changes the limits of the running execution, or forgets removed and demoted brokers',
    { query: { ...COMMON, ...changeable }, returns: ANY_OBJECT },
    async (request, { query }) => {
      checkAdmin(rest, request);
      const { drop_recently_removed_brokers: removedBrokers = [], drop_recently_demoted_brokers: demotedBrokers = [] } =
        query;
      const changes = parseLimits(query);
      const body: Record<string, string> = {};

      if (Object.values(changes).some((value) => value !== undefined)) {
        const { maxThrottle, movesPerBroker } = await rest.rebalancer.adjust(changes);
        body['ongoingConcurrencyChangeRequest'] =
          `At most ${maxThrottle} bytes per second and ${movesPerBroker} moves per broker.`;
      }
      if (removedBrokers.length + demotedBrokers.length > 0) {
        await rest.rebalancer.executions.forget({ removedBrokers, demotedBrokers });
        body['dropRecentBrokersRequest'] = 'The brokers have been forgotten.';
      }

      if (Object.keys(body).length === 0)
        throw new HttpError(400, `The request must set one of ${Object.keys(changeable).join(', ')}`);
      return asIs(respond(query, body));
    },
  );
}

function stopRoute(rest: RestContext): DeclaredRoute {
  const query = {
    ...COMMON,
    force_stop: flag('Moves in flight are cancelled with either value.'),
    stop_external_agent: flag('Reassignments by other tools continue with either value.'),
  };
  return rest.route(
    'POST /stop_proposal_execution',
    'Stops the execution',
    { query, returns: ANY_OBJECT },
    async (request, input) => {
      checkAdmin(rest, request);
      const message = (await rest.monitor.stopExecution()) ? 'Proposal execution stopped.' : 'No execution is running.';
      return asIs(respond(input.query, { message }));
    },
  );
}

function diskName(given: string): DiskName {
  const [, id, path] = /^\s*(\d{1,10})-(.+)$/.exec(given) ?? [];
  if (path === undefined)
    throw new HttpError(400, 'brokerid_and_logdirs must name brokers and paths, such as 1-/data/b');
  return { brokerId: Number(id), path };
}

/** Reads the topics and replication factors of a `topic_configuration` request, from either the query or the body. */
async function factorChange(query: QueryOf<typeof FACTOR>, request: HttpRequest): Promise<Operation> {
  const kind = 'change-replication-factor';
  const { topic: topics, replication_factor: factor } = query;
  if (topics !== undefined && factor !== undefined) return { kind, changes: [{ topics, factor }] };
  if (topics !== undefined || factor !== undefined)
    throw new HttpError(400, 'topic and replication_factor need each other');
  const byFactor = Object.entries(check(FACTORS, await request.json()).replication_factor.topic_by_replication_factor);
  if (byFactor.length === 0 || byFactor.length > 16)
    throw new HttpError(400, 'The body must have from 1 to 16 replication factors');
  return { kind, changes: byFactor.map(([key, pattern]) => ({ topics: pattern, factor: Number(key) })) };
}
