import { KafkaError } from '@skarab/base';
import type { Cluster } from '@skarab/client';
import type { Plan } from '../core/topology/plan.ts';
import type { StreamsConfig } from './streams-options.ts';

/** How long to wait for an output topic's metadata. This gives brokers time to auto-create the topic. */
const TIMEOUT_MS = 3000;

/**
 * Checks at startup that the output topics exist or get auto-created, because the producer would take a minute to
 * report a missing topic. Connection errors are ignored here; the heartbeats report them.
 *
 * @throws KafkaError with the code MISSING_SINK_TOPICS or TOPIC_AUTHORIZATION_FAILED.
 */
export async function checkSinks(
  cluster: Cluster,
  plan: Plan,
  config: StreamsConfig,
  signal: AbortSignal,
): Promise<void> {
  const { applicationId, deadLetters = [] } = config;
  const topics = [...new Set(plan.subtopologies.flatMap(({ sinkTopics }) => sinkTopics).concat(deadLetters))];
  const context = cluster.open({ clientId: applicationId, metricsPush: false }, true);
  const close = (): void => void context.close();
  signal.addEventListener('abort', close);
  for (const topic of topics) context.cluster.useTopic(topic);

  const codeOf = (topic: string): Promise<string> =>
    context.cluster.leaderOf(topic, 0, TIMEOUT_MS).then(
      () => 'NONE',
      (error: KafkaError) => error.code,
    );

  const codes = await Promise.all(topics.map(codeOf));
  signal.removeEventListener('abort', close);
  close();

  const failIfAny = (found: string, code: string, text: string): void => {
    const names = topics.filter((_, index) => codes[index] === found).join(', ');
    if (names !== '') throw new KafkaError(code, `cannot run ${applicationId}: Output topics ${names} ${text}`);
  };

  failIfAny('UNKNOWN_TOPIC_OR_PARTITION', 'MISSING_SINK_TOPICS', 'are missing (create them, or check their names)');
  failIfAny(
    'TOPIC_AUTHORIZATION_FAILED',
    'TOPIC_AUTHORIZATION_FAILED',
    'are forbidden (the principal needs ACLs for them)',
  );
}
