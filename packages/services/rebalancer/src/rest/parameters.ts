/** The query parameters of Cruise Control's API. A request with any other parameter is rejected. */
import { describedAs, noted, type QueryOf, type Schema } from '@skarab/http/api';
import * as v from 'valibot';
import type { Adjustment } from '../core/execution-settings.ts';

const TRUTH = describedAs(
  v.boolean(),
  v.pipe(
    v.string(),
    v.regex(/^(true|false)$/i, 'must be true or false'),
    v.transform((text) => text.toLowerCase() === 'true'),
  ),
);
const NUMBER = describedAs(
  v.pipe(v.number(), v.integer(), v.minValue(1)),
  v.pipe(v.string(), v.regex(/^0*[1-9]\d{0,14}$/, 'must be a positive integer'), v.transform(Number)),
);
const wordsOf = (text: string): string[] => text.split(',').flatMap((word) => word.trim() || []);
const WORDS = describedAs(v.string(), v.pipe(v.string(), v.transform(wordsOf)));
const IDS = describedAs(
  v.string(),
  v.pipe(
    v.string(),
    v.regex(/^\d{1,10}(, ?\d{1,10})*$/, 'must be broker IDs, such as 4,5'),
    v.transform((text) => wordsOf(text).map(Number)),
  ),
);

const optional = <Value>(note: string, schema: Schema<Value>) => v.optional(noted(note, schema));
export const flag = (note: string) => optional(note, TRUTH);
export const count = (note: string) => optional(note, NUMBER);
export const words = (note: string) => optional(`${note} Separate them with commas.`, WORDS);
export const ids = (note: string) => optional(`${note} Separate their IDs with commas.`, IDS);
export const text = (note: string) => optional(note, v.pipe(v.string(), v.maxLength(10_000)));
export const BROKERS = noted('The brokers. Separate their IDs with commas.', IDS);

/** Defines a boolean Cruise Control parameter of which only one value is supported. */
const onlyIf = (value: boolean, why: string) =>
  optional(
    `Only ${value} is supported.`,
    describedAs(
      v.boolean(),
      v.pipe(
        TRUTH,
        v.check((given) => given === value, `must be ${value}, because ${why}`),
      ),
    ),
  );

export const COMMON = {
  json: flag('Whether the response is JSON. Default: false.'),
  reason: text('Why the request is made. An execution keeps it.'),
  get_response_schema: onlyIf(false, '/openapi.json describes the API'),
};

/**
 * In Cruise Control, these parameters control how stale or missing samples are handled. This rebalancer always reads
 * the current state, so it accepts any value.
 */
export const SAMPLING = {
  allow_capacity_estimation: flag('Capacities come from the brokers and the settings with either value.'),
  data_from: text('All partitions are used with any value.'),
  use_ready_default_goals: flag('All goals are always ready.'),
  ignore_proposal_cache: flag('There is no cache.'),
  fast_mode: flag('The search is complete with either value.'),
};

export const PROPOSAL = {
  ...COMMON,
  ...SAMPLING,
  verbose: flag('Whether the response lists all moves. Default: false.'),
  goals: words('The goals, most important first.'),
  skip_hard_goal_check: flag('Whether hard goals apply only if they are listed. Default: false.'),
  excluded_topics: text('A regular expression for topics that stay as they are.'),
  excluded_brokers: ids('Brokers that stay as they are.'),
  destination_broker_ids: ids('The only brokers that may get replicas.'),
  exclude_recently_removed_brokers: flag('Whether brokers that were removed earlier get no replicas. Default: true.'),
  exclude_recently_demoted_brokers: flag('Whether brokers that were demoted earlier get no leaders. Default: true.'),
  kafka_assigner: onlyIf(false, 'that mode does not exist'),
};

/** The limits that `admin` can also change while an execution runs. */
export const LIMITS = {
  concurrent_partition_movements_per_broker: count('How many partitions a broker sends or receives at a time.'),
  max_partition_movements_in_cluster: count('How many partitions move at a time.'),
  concurrent_intra_broker_partition_movements: count("How many replicas move between a broker's disks at a time."),
  concurrent_leader_movements: count('How many leaders change at a time.'),
  broker_concurrent_leader_movements: count(
    'How many leaders of one broker change at a time. It limits the whole cluster.',
  ),
  replication_throttle: count('The upper limit of the replication throttle, in bytes per second.'),
};

export const parseLimits = (query: Partial<QueryOf<typeof LIMITS>>): Adjustment => ({
  movesPerBroker: query.concurrent_partition_movements_per_broker,
  movesInCluster: query.max_partition_movements_in_cluster,
  diskMovesPerBroker: query.concurrent_intra_broker_partition_movements,
  leaderMoves: least(query.concurrent_leader_movements, query.broker_concurrent_leader_movements),
  maxThrottle: query.replication_throttle,
});

const least = (a: number | undefined, b: number | undefined): number | undefined =>
  a && b ? Math.min(a, b) : (a ?? b);

export const EXECUTION = {
  ...PROPOSAL,
  ...LIMITS,
  dryrun: flag('With false, the proposal is executed. Default: true.'),
  proposal_id: text(
    'The proposalId of an earlier dry run. That proposal is used instead of a new one, unless it is stale.',
  ),
  stop_ongoing_execution: flag('Whether a running execution is stopped first. Default: false.'),
  execution_progress_check_interval_ms: count('The longest time between two checks of the progress.'),
  replica_movement_strategies: words('Which partitions move first.'),
};

export type ExecutionQuery = Partial<QueryOf<typeof EXECUTION>>;

export const THROTTLED = onlyIf(true, 'all moves are throttled; raise replication_throttle instead');
export const DEMOTION = {
  skip_urp_demotion: flag('Whether partitions with replicas out of sync stay as they are. Default: true.'),
  exclude_follower_demotion: flag('Whether partitions that the brokers only follow stay as they are. Default: true.'),
};
