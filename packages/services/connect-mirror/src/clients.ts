/** Kafka client helpers that the three connectors and their tasks share. */
import { KafkaError, sleep } from '@skarab/base';
import { type Admin, AdminError, type Kafka, type NewTopic } from '@skarab/client';
import type { ConnectorContext } from '@skarab/connector';
import { type ClientKind, clientProperties, type Side } from './core/client-properties.ts';
import type { CommonTable } from './core/settings.ts';

export type MirrorContext = ConnectorContext<CommonTable>;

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
  if (!signal.aborted) logger.warn({ error: error instanceof Error ? error.message : String(error) }, what);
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
