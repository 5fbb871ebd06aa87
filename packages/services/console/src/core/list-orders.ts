/** The columns by which each list can be sorted. Their names are the values of the query parameter `sort`. */
import type { AclRow, QuotaRow, TieredTopic, UserRow } from '../api/cluster.ts';
import type { GroupRow, Progress } from '../api/groups.ts';
import type { ConnectorRow, SubjectRow } from '../api/services.ts';
import type { TopicRow } from '../api/topics.ts';
import { stateOf, troubleOf } from './health/connector-rules.ts';
import type { SortKey } from './sorting.ts';

export type Orders<Row> = Readonly<Record<string, (row: Row) => SortKey>>;

// The ascending order of a state begins with the worst.
const PROGRESS: readonly Progress[] = [
  'stuck',
  'falling-behind',
  'behind',
  'catching-up',
  'unknown',
  'stopped',
  'keeping-up',
  'up-to-date',
];
const SEVERITIES = ['critical', 'warning', 'unknown', 'notice', undefined];

export const TOPIC_ORDERS = {
  name: ({ name }) => name,
  state: (row) => [row.offlineCount, row.underMinIsrCount, row.underReplicatedCount, 1].findIndex(Boolean),
  cleanup: ({ cleanupPolicy }) => cleanupPolicy,
  partitions: ({ partitionCount }) => partitionCount,
  replicas: ({ replicationFactor }) => replicationFactor,
  rate: ({ recordsPerSecond }) => recordsPerSecond,
  records: ({ estimatedRecords }) => estimatedRecords,
  size: ({ size }) => size,
} satisfies Orders<TopicRow>;

export const progressRank = ({ progress }: Pick<GroupRow, 'progress'>): SortKey =>
  progress && PROGRESS.indexOf(progress);

export const GROUP_ORDERS = {
  name: ({ groupId }) => groupId,
  progress: progressRank,
  state: ({ state }) => state,
  kind: ({ kind }) => kind,
  topics: ({ topics }) => topics.join() || undefined,
  members: ({ memberCount }) => memberCount,
  rate: ({ recordsPerSecond }) => recordsPerSecond,
  lag: ({ lag }) => lag,
  time: ({ lagMs }) => lagMs,
} satisfies Orders<GroupRow>;

export const SUBJECT_ORDERS = {
  name: ({ subject }) => subject,
  type: ({ schemaType }) => schemaType,
  version: ({ latestVersion }) => latestVersion,
} satisfies Orders<SubjectRow>;

export const runningTasks = ({ tasks }: ConnectorRow): number =>
  tasks.filter((task) => stateOf(task) === 'RUNNING').length;

export const CONNECTOR_ORDERS = {
  name: ({ name }) => name,
  state: (row) => SEVERITIES.indexOf(troubleOf(row)?.severity),
  type: ({ type }) => type,
  tasks: runningTasks,
  worker: ({ workerId }) => workerId,
} satisfies Orders<ConnectorRow>;

export const TIERED_ORDERS = {
  name: ({ name }) => name,
  remote: ({ remoteOffsets }) => remoteOffsets,
  local: ({ localOffsets }) => localOffsets,
  size: ({ localSize }) => localSize,
} satisfies Orders<TieredTopic>;

export const ACL_ORDERS = {
  principal: ({ principal }) => principal,
  permission: ({ permissionType }) => permissionType,
  operation: ({ operation }) => operation,
  resource: ({ resourceType }) => resourceType,
  name: ({ resourceName }) => resourceName,
  host: ({ host }) => host,
} satisfies Orders<AclRow>;

export const USER_ORDERS = {
  name: ({ name }) => name,
  mechanisms: ({ mechanisms }) => mechanisms.join(),
} satisfies Orders<UserRow>;

const quota = (name: string) => (row: QuotaRow) => row.quotas[name];

export const QUOTA_ORDERS = {
  name: ({ entity }) => Object.entries(entity).sort().join(),
  producer_byte_rate: quota('producer_byte_rate'),
  consumer_byte_rate: quota('consumer_byte_rate'),
  request_percentage: quota('request_percentage'),
  controller_mutation_rate: quota('controller_mutation_rate'),
  connection_creation_rate: quota('connection_creation_rate'),
} satisfies Orders<QuotaRow>;
