/**
 * Measures throughput and lag across all topics and groups of a cluster. The number of requests hardly grows with the
 * number of topics and groups.
 */
import { mapSliced, ZERO_UUID } from '@skarab/base';
import type { TopicDescription } from '@skarab/client';
import { nameOf } from '@skarab/client/internal';
import type { GroupRow } from '../api/groups.ts';
import type { Sample } from '../api/health.ts';
import { type ClusterView, onlinePartitions } from './cluster-view.ts';
import { partialResults, unlessKafkaError } from './console-error.ts';
import { fetchCommittedOffsets, type Position, probeTimeLag, totalOf, withEnd } from './lag.ts';

const HISTORY_MS = 600_000;

interface LagReport {
  /** Sorted by lag, largest first. */
  readonly groups: readonly Pick<GroupRow, 'groupId' | 'state' | 'lag' | 'lagMs'>[];
  readonly samples: readonly Sample[];
}

interface History {
  readonly ends: ReadonlyMap<string, number>;
  readonly samples: readonly Sample[];
}

const histories = new WeakMap<ClusterView, History>();

export function allTopics(view: ClusterView): Promise<readonly TopicDescription[]> {
  return view.cached('all topics', async () => {
    const listed = await view.topicList();
    // Describe the topics by ID, which takes one request. Describing them by name takes one sequential request per
    // 2,000 partitions.
    const ids = listed.filter(({ topicId }) => topicId !== ZERO_UUID).map(({ topicId }) => ({ topicId }));
    const described = await unlessKafkaError(partialResults(view.admin.describeTopics(ids)));
    return described?.length === listed.length ? described : view.describe(listed.map(({ name }) => name));
  });
}

export function allCommitted(view: ClusterView): Promise<ReadonlyMap<string, Position[]>> {
  return view.cached('all offsets', async () => fetchCommittedOffsets(view, await view.groupList()));
}

/**
 * Resolves with the end offsets of all partitions. They are read after the groups' committed offsets, as `withEnd`
 * requires.
 */
export function allEnds(view: ClusterView) {
  return view.cached('all ends', async () => {
    const committed = allCommitted(view);
    const [topics] = await Promise.all([allTopics(view), unlessKafkaError(committed)]);
    const ends = await view.offsets(onlinePartitions(topics), 'latest');
    return { topics, committed, ends, timeMs: view.clock.nowMs() };
  });
}

/** Measures the lag of all groups, and adds a sample to the history of the overview's charts. */
export function measureLag(view: ClusterView): Promise<LagReport> {
  return view.cached('survey', async () => {
    const [listed, read] = await Promise.all([view.groupList(), allEnds(view)]);
    const { topics, timeMs } = read;
    const [committed, ends] = [await read.committed, new Map(read.ends)];
    for (const internal of onlinePartitions(topics.filter(({ isInternal }) => isInternal)))
      ends.delete(nameOf(internal));

    const all = await mapSliced(view.clock, listed, ({ groupId, state }) => {
      const positions = (committed.get(groupId) ?? []).map((position) => withEnd(position, ends));
      return {
        groupId,
        state,
        positions: positions.sort((a, b) => (b.lag ?? 0) - (a.lag ?? 0)),
        lag: totalOf(positions).lag ?? 0,
      };
    });
    all.sort((a, b) => b.lag - a.lag);

    // `probeTimeLag` fetches only a limited number of offsets, so put each group's most lagging partition first.
    await probeTimeLag(view, [
      ...all.flatMap(({ positions }) => positions.slice(0, 1)),
      ...all.flatMap(({ positions }) => positions.slice(1)),
    ]);

    const groups = all.map(({ groupId, state, positions }) => ({ groupId, state, ...totalOf(positions) }));
    const lag = groups.reduce((sum, group) => sum + (group.lag ?? 0), 0);
    return { groups, samples: addSample(view, ends, { timeMs, lag }) };
  });
}

function addSample(
  view: ClusterView,
  ends: ReadonlyMap<string, number>,
  { timeMs, lag }: Omit<Sample, 'recordsPerSecond'>,
) {
  const before = histories.get(view);
  const kept = before?.samples.filter((sample) => sample.timeMs > timeMs - HISTORY_MS && sample.timeMs < timeMs) ?? [];
  let added = 0;
  // A new or recreated topic adds nothing to this sample, because there is no earlier end offset to compare with.
  for (const [name, end] of ends) added += Math.max(0, end - (before?.ends.get(name) ?? end));
  const last = kept.at(-1);
  const samples = [...kept, { timeMs, lag, recordsPerSecond: last ? (1000 * added) / (timeMs - last.timeMs) : null }];
  histories.set(view, { ends, samples });
  return samples;
}
