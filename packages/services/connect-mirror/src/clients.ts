/** What the connectors and tasks share in their use of Kafka. */
import { KafkaError, sleep } from '@skarab/base';
import { type Admin, AdminError, type Kafka, type NewTopic } from '@skarab/client';
import type { ConnectorContext } from '@skarab/connector';
import { type ClientKind, clientProperties, type Side } from './core/client-properties.ts';
import type { CommonTable } from './core/settings.ts';

export type MirrorContext = ConnectorContext<CommonTable>;

/** The wait after a round that has failed, unless its interval is shorter. */
export const RETRY_MS = 10_000;

export function clusterOf(context: MirrorContext, side: Side, kind: ClientKind, role: string): Kafka {
  return context.kafka(clientProperties(context.properties, side, kind, role));
}

export function adminOf(context: MirrorContext, side: Side, role: string): Admin {
  const kafka = clusterOf(context, side, 'admin', `${role}-${side}-admin`);
  return kafka.admin({ defaultApiTimeoutMs: context.settings['admin.timeout.ms'] });
}

/** Returns a compacted topic with one partition, for `Admin.ensureTopic`. */
export function internalTopic(name: string, replicas: number | null, configs: NewTopic['configs'] = {}): NewTopic {
  const factor = replicas === null ? {} : { replicationFactor: replicas > 0 ? replicas : undefined };
  return { name, partitions: 1, ...factor, configs: { 'cleanup.policy': 'compact', ...configs } };
}

export const hasCode = (error: unknown, ...codes: string[]): boolean =>
  error instanceof KafkaError && codes.includes(error.code);

/** Returns whether a cluster will refuse the same request again, until a person changes its rights or its configuration. */
const isRefusal = (error: unknown): boolean =>
  hasCode(error, 'SECURITY_DISABLED', 'CLUSTER_AUTHORIZATION_FAILED', 'POLICY_VIOLATION');

/** Logs why something has failed, unless the connector is stopping. */
export function warn({ logger, signal }: MirrorContext, what: string, error: unknown): void {
  if (!signal.aborted) logger.warn({ error: error instanceof Error ? error.message : String(error) }, what);
}

/** Returns the results of those items of an admin call that have succeeded, and passes the errors of the others to `onError`. */
export async function partly<Result>(call: Promise<Result[]>, onError: (error: KafkaError) => void): Promise<Result[]> {
  try {
    return await call;
  } catch (error) {
    if (!(error instanceof AdminError)) throw error;
    for (const failure of error.failures.values()) onError(failure);
    return error.results as Result[];
  }
}

/** Calls `round` at once and then regularly, until the signal is aborted. A failure is logged as `what`, and retried soon unless it is a refusal. Never rejects. */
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
      if (!isRefusal(error)) delayMs = Math.min(intervalMs, RETRY_MS);
    });
    await sleep(clock, delayMs, signal);
  }
}
