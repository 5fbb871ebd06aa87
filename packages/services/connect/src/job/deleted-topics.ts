/**
 * Restarts a source task whose topic was deleted. Its records would otherwise wait for ever: for the topic, or for a
 * partition that a recreated topic lacks. The next task creates the topic, and chooses the partitions again.
 */
import type { KafkaError } from '@skarab/base';
import type { Admin } from '@skarab/client';
import { RetriableError } from '@skarab/connector';
import type { InFlight } from './delivery-watch.ts';
import type { JobScope } from './job-scope.ts';

/** Returns the function to call for a topic whose records are not acknowledged. */
export function restartIfDeleted(scope: JobScope, admin: () => Admin): (topic: string, counts: InFlight) => void {
  const checking = new Set<string>();

  const check = async (topic: string, { highestChosen }: InFlight): Promise<void> => {
    const count = await admin()
      .describeTopics(topic, { signal: scope.signal })
      .then(
        ({ partitions }) => partitions.length,
        ({ code }: KafkaError) => (code === 'UNKNOWN_TOPIC_OR_PARTITION' ? 0 : Number.POSITIVE_INFINITY),
      );
    checking.delete(topic);
    if (highestChosen >= count && !scope.signal.aborted)
      scope.fail(new RetriableError(`The topic ${topic} was deleted, so it lacks the task's earlier records.`));
  };

  return (topic, counts) => {
    if (counts.highestChosen < 0 || checking.has(topic)) return;
    checking.add(topic);
    void check(topic, counts);
  };
}
