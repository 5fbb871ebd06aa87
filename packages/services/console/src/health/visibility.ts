/**
 * Checks that the other checks cover the whole cluster. Kafka silently leaves out the topics that a user may not
 * describe, but the description of its log directories names all topics.
 */
import type { CheckResult } from '../api/health.ts';
import { counted } from '../core/health/wording.ts';
import { type Reading, Unknown } from '../core/reading.ts';
import type { ClusterView } from '../host/cluster-view.ts';
import { readTopics } from '../host/readings.ts';
import { allTopics } from '../host/survey.ts';

/**
 * Counts the topics that the user's list lacks.
 *
 * @throws ConsoleError 403 without the DESCRIBE permission on the cluster.
 */
export function hiddenTopics(view: ClusterView): Promise<Reading<number>> {
  return view.cached('hidden topics', async () => {
    const [brokers, { find }] = await Promise.all([view.logDirs(), allTopics(view)]);
    const unlisted = new Set<string>();
    for (const dirs of brokers.values()) {
      if (dirs instanceof Unknown) return dirs;
      for (const { replicas } of dirs) for (const { topic } of replicas) if (!find(topic)) unlisted.add(topic);
    }

    // A topic that has just been created or deleted is not hidden.
    const topics = await readTopics(view, unlisted);
    return [...unlisted].map(topics).filter((topic) => topic instanceof Unknown && !topic.isDeleted).length;
  });
}

export async function checkVisibility(view: ClusterView): Promise<CheckResult> {
  const hidden = await hiddenTopics(view);
  if (hidden === 0) return { scope: 'All topics', problems: [] };
  if (hidden instanceof Unknown) {
    const text = `The console cannot tell whether you see all topics: ${hidden.reason}`;
    const nextStep = 'The console tries again. If this lasts, check that it reaches all brokers.';
    return { scope: 'Not known', problems: [{ severity: 'unknown', text, nextStep, causes: hidden.causes }] };
  }

  const text = `Your ACLs hide ${counted(hidden, 'topic')}. Their partitions and the lag in them are not checked.`;
  const nextStep = 'To check the whole cluster, ask its administrators for the DESCRIBE permission on all topics.';
  return { scope: `${counted(hidden, 'topic')} hidden`, problems: [{ severity: 'unknown', text, nextStep }] };
}
