/**
 * Waits until a cluster is reachable, and reports each failed attempt. Without this wait, an unreachable cluster would
 * cause a minute without any log message, after which the worker would give up.
 */
import { type Clock, KafkaError, sleep } from '@skarab/base';
import type { Admin, Kafka } from '@skarab/client';

const FIRST_TIMEOUT_MS = 5000;
const TIMEOUT_MS = 30_000;
const RETRY_MS = 1000;

export interface WaitContext {
  readonly clock: Clock;
  readonly signal: AbortSignal;
  /** Called after each attempt that has failed. */
  readonly onUnavailable: (error: KafkaError) => void;
}

/**
 * Resolves when the cluster responds.
 *
 * @throws any non-retriable error, such as an authentication failure.
 * @throws the signal's abort reason.
 */
export async function untilReachable(kafka: Kafka, { clock, signal, onUnavailable }: WaitContext): Promise<void> {
  await using admin = kafka.admin();
  for (let timeoutMs = FIRST_TIMEOUT_MS; ; timeoutMs = TIMEOUT_MS)
    try {
      await admin.describeCluster({ signal, timeoutMs });
      return;
    } catch (error) {
      if (signal.aborted || !(error instanceof KafkaError && error.retriable)) throw error;
      onUnavailable(error);
      await sleep(clock, RETRY_MS, signal);
    }
}

/** Returns an admin client for health checks. It opens a new connection for each request, so it needs no closing. */
export const createHealthProbe = (kafkaOf: () => Kafka): Pick<Admin, 'describeCluster'> => ({
  async describeCluster(options) {
    await using admin = kafkaOf().admin();
    return await admin.describeCluster(options);
  },
});
