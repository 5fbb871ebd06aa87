/** The totals and the short lists of the overview. */

import type { Progress } from '../api/groups.ts';
import type { Activity } from '../api/health.ts';
import type { ClusterView } from '../host/cluster-view.ts';
import { survey } from '../host/survey.ts';

const SHOWN = 6;
/** The lower the rank, the worse. Groups of one rank are sorted by their lag. */
const RANKS: Readonly<Record<Progress, number>> = {
  stuck: 0,
  'falling-behind': 1,
  behind: 1,
  'catching-up': 1,
  unknown: 2,
  stopped: 3,
  'keeping-up': 4,
  'up-to-date': 4,
};

export async function describeActivity(view: ClusterView): Promise<Activity> {
  const { history } = view;
  const { topics: all, groups, timeMs } = await survey(view);
  const topics = all.filter(({ isInternal }) => !isInternal);

  const busiest = topics
    .map((topic) => ({ topic, rate: history.rateOf(topic, timeMs) ?? 0 }))
    .sort((a, b) => b.rate - a.rate)
    .slice(0, SHOWN);
  const slowest = groups
    .flatMap(({ group, judgement }) => {
      const { progress, lag = 0 } = judgement.status;
      return progress === undefined ? [] : { group, rank: RANKS[progress], lag };
    })
    .sort((a, b) => a.rank - b.rank || b.lag - a.lag)
    .slice(0, SHOWN);

  const { throughput, lag } = history.totals(timeMs);
  return {
    topics: topics.length,
    groups: groups.length,
    throughput: { ...throughput, unknownCount: topics.filter(({ appended }) => appended === undefined).length },
    lag: { ...lag, unknownCount: groups.filter(({ group }) => group.gap !== undefined).length },
    busiestTopics: busiest.map(({ topic }) => ({ name: topic.name, ...history.throughputOf(topic, timeMs) })),
    slowestGroups: slowest.map(({ group }) => ({ groupId: group.groupId, ...history.statusOf(group) })),
  };
}
