/** Kafka client helpers that the three connectors and their tasks share. */
import { KafkaError, messageOf, partitionName, sleep, type Uuid } from '@skarab/base';
import {
  type Admin,
  AdminError,
  type CallLimits,
  type Kafka,
  type NewTopic,
  type TopicPartition,
} from '@skarab/client';
import type { ConnectorContext } from '@skarab/connector';
import { type ClientKind, clientProperties, type Side } from './core/client-properties.ts';
import type { CommonTable } from './core/settings.ts';

/** What the helpers need of a connector's context. The replicator's commands provide the same. */
export type MirrorContext<Table extends CommonTable = CommonTable> = Pick<
  ConnectorContext<Table>,
  'properties' | 'settings' | 'kafka' | 'clock' | 'signal' | 'logger'
>;

/** The delay before periodic work is retried after a failure, unless its normal interval is shorter. */
export const RETRY_MS = 10_000;

export function createKafka(context: MirrorContext, side: Side, kind: ClientKind, role: string): Kafka {
  return context.kafka(clientProperties(context.properties, side, kind, role));
}

export function createAdmin(context: MirrorContext, side: Side, role: string): Admin {
  const kafka = createKafka(context, side, 'admin', `${role}-${side}-admin`);
  return kafka.admin({ defaultApiTimeoutMs: context.settings['admin.timeout.ms'] });
}

/** Returns the definition of a compacted, single-partition topic, in the form that `Admin.ensureTopic` takes. */
export function internalTopic(name: string, replicas: number | null, configs: NewTopic['configs'] = {}): NewTopic {
  const factor = replicas === null ? {} : { replicationFactor: replicas > 0 ? replicas : undefined };
  return { name, partitions: 1, ...factor, configs: { 'cleanup.policy': 'compact', ...configs } };
}

export const hasCode = (error: unknown, ...codes: string[]): boolean =>
  error instanceof KafkaError && codes.includes(error.code);

/** Whether the request will keep failing until an administrator changes the cluster's ACLs or configuration. */
const isPermanentError = (error: unknown): boolean =>
  hasCode(error, 'SECURITY_DISABLED', 'CLUSTER_AUTHORIZATION_FAILED', 'POLICY_VIOLATION');

/** Logs a failure as a warning, unless the connector is stopping. */
export function warn({ logger, signal }: MirrorContext, what: string, error: unknown): void {
  if (!signal.aborted) logger.warn({ error: messageOf(error) }, what);
}

/**
 * Awaits a batched admin call that may partly fail. Returns the successful results, and passes each item's error to
 * `onError`.
 */
export async function collectResults<Result>(
  call: Promise<Result[]>,
  onError: (error: KafkaError) => void,
): Promise<Result[]> {
  try {
    return await call;
  } catch (error) {
    if (!(error instanceof AdminError)) throw error;
    for (const failure of error.failures.values()) onError(failure);
    return error.results as Result[];
  }
}

/**
 * Returns the IDs of those of the topics that exist.
 *
 * @throws the errors of Kafka.
 */
export async function fetchTopicIds(
  admin: Admin,
  topics: Iterable<string>,
  limits: CallLimits,
): Promise<Map<string, Uuid>> {
  const wanted = new Set(topics);
  const listed = await admin.listTopics(limits);
  return new Map(listed.filter(({ name }) => wanted.has(name)).map(({ name, topicId }) => [name, topicId]));
}

/**
 * Looks up an offset of each partition, and returns them by `topic-partition`. A partition whose lookup fails, such as
 * one without a leader, is left out, so that it does not stop the others.
 */
export async function fetchOffsets(
  admin: Admin,
  at: 'earliest' | 'latest',
  partitions: readonly TopicPartition[],
  options: Parameters<Admin['listOffsets']>[1],
): Promise<Map<string, number>> {
  const queries = new Map(
    partitions.map(({ topic, partition }) => [partitionName({ topic, partition }), { topic, partition, at }]),
  );
  if (queries.size === 0) return new Map();
  const found = await collectResults(admin.listOffsets([...queries.values()], options), () => {}).catch(
    (error: unknown) => {
      // The call fails as a whole if no partition has a result in time.
      if (error instanceof KafkaError && error.retriable) return [];
      throw error;
    },
  );
  return new Map(found.map((one) => [partitionName(one), one.offset]));
}

/**
 * Calls `round` immediately and then every `intervalMs`, until the signal aborts. A failure is logged with the message
 * `what`, and retried after `RETRY_MS` unless it is permanent. Never rejects.
 */
export async function repeat(
  context: MirrorContext,
  intervalMs: number,
  what: string,
  round: () => Promise<void>,
): Promise<void> {
  const { clock, signal } = context;
  while (!signal.aborted && Number.isFinite(intervalMs)) {
    let delayMs = intervalMs;
    await round().catch((error: unknown) => {
      warn(context, what, error);
      if (!isPermanentError(error)) delayMs = Math.min(intervalMs, RETRY_MS);
    });
    await sleep(clock, delayMs, signal);
  }
}
