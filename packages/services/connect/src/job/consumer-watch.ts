/** Reports a stall if a sink's consumer cannot reach its group, cannot read a partition, or has no topic. */
import { sleep } from '@skarab/base';
import type { Admin, Consumer } from '@skarab/client';
import { misspelledName } from '@skarab/config';
import type { JobScope } from './job-scope.ts';
import { STALL_MS } from './stalls.ts';

const TOPIC_CHECK_MS = 30_000;

export function watchConsumer(
  { clock, stalls }: Pick<JobScope, 'clock' | 'stalls'>,
  consumer: Pick<Consumer, 'stalls' | 'unreachable'>,
): void {
  let sinceMs = new Map<string, number>();
  stalls.poll('consume', () => {
    const nowMs = clock.monotonicMs();
    const names = consumer.unreachable().map(({ topic, partition }) => `${topic}-${partition}`);
    sinceMs = new Map(names.map((name) => [name, sinceMs.get(name) ?? nowMs]));
    if (consumer.stalls().some(({ what }) => what !== 'handler'))
      return 'The consumer gets no response from Kafka. Check that the brokers are available.';

    const stuck = names.filter((name) => nowMs - sinceMs.get(name)! >= STALL_MS).slice(0, 10);
    return stuck.length === 0
      ? undefined
      : `${stuck.join(', ')} cannot be read. Check that the topic exists and has a leader.`;
  });
}

/**
 * Reports the topics of a sink that do not exist, until the task stops. A consumer waits for such topics in silence.
 * Never rejects.
 */
export async function watchTopics(
  { clock, stalls, signal }: Pick<JobScope, 'clock' | 'stalls' | 'signal'>,
  admin: Pick<Admin, 'listTopics'>,
  topics: readonly string[] | ((topic: string) => boolean),
): Promise<void> {
  const findProblem = (existing: string[]): string | undefined => {
    if (typeof topics === 'function') return existing.some(topics) ? undefined : 'No topic matches topics.regex.';
    const missing = [...new Set(topics).difference(new Set(existing))].slice(0, 10);
    if (missing.length === 0) return undefined;
    const meant = misspelledName(missing[0]!, existing);
    const advice = meant === undefined ? '' : ` Did you mean ${meant}?`;
    return `These topics do not exist yet, or the task may not describe them: ${missing.join(', ')}.${advice}`;
  };

  await sleep(clock, STALL_MS, signal);
  while (!signal.aborted) {
    // If Kafka does not respond, `watchConsumer` says so.
    const listed = await admin
      .listTopics({ signal, includeInternal: typeof topics !== 'function' })
      .catch(() => undefined);
    const problem = listed && findProblem(listed.map(({ name }) => name));
    if (listed !== undefined) stalls.report('topics', problem);
    await sleep(clock, problem === undefined ? TOPIC_CHECK_MS : STALL_MS / 2, signal);
  }
}
