/** Reports a stall if a sink's consumer cannot reach its group, or cannot read a partition. */
import type { Consumer } from '@skarab/client';
import type { JobScope } from './job-scope.ts';
import { STALL_MS } from './stalls.ts';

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
