/** Finds voters that do not follow the quorum leader. The cluster works without them, but tolerates fewer failures. */
import type { DescribeQuorumResponse } from '@skarab/protocol';
import { type Finding, warning } from './finding.ts';

const MAX_SILENCE_MS = 30_000;

export function quorumFindings({ topics }: DescribeQuorumResponse): Finding[] {
  const { leaderId, currentVoters = [], observers = [] } = topics[0]?.partitions[0] ?? {};
  // Get the leader's current time, which it reports as its own last fetch timestamp. Kafka 3.2 and earlier report no
  // timestamps.
  const leaderMs = Number(currentVoters.find(({ replicaId }) => replicaId === leaderId)?.lastFetchTimestamp ?? -1);
  const silent = currentVoters.filter(
    ({ lastFetchTimestamp }) => leaderMs - Number(lastFetchTimestamp) > MAX_SILENCE_MS,
  );

  return silent.map(({ replicaId }) => {
    const advice = observers.some((observer) => observer.replicaId === replicaId)
      ? 'It has a new metadata directory, and is only an observer. Replace the voter with remove-controller and add-controller of kafka-metadata-quorum.sh.'
      : 'Start it, or check its connection to the leader, before you stop another controller.';
    return warning('Quorum', `voter ${replicaId} does not fetch from the leader`, advice);
  });
}
