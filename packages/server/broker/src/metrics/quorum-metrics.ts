/**
 * Metrics of this node's replica in the metadata quorum. Kafka's names: kafka.server:type=raft-metrics and
 * raft-channel-metrics. Source: KafkaRaftMetrics.
 */
import type { Clock } from '@skarab/base';
import type { QuorumState, QuorumView } from '@skarab/raft';
import { type GaugeRead, type MetricsRegistry, recentRate } from '@skarab/telemetry';
import type { ChannelTraffic } from '../quorum/channel-traffic.ts';
import { raftName } from './kafka-names.ts';

export function addQuorumMetrics(
  metrics: MetricsRegistry,
  quorum: () => QuorumView,
  traffic: ChannelTraffic,
  clock: Clock,
): void {
  const gauge = (name: string, help: string, read: GaugeRead): void => metrics.gauge(raftName(name), help, read);
  const nowMs = (): number => clock.monotonicMs();
  const rate = (count: GaugeRead): GaugeRead => recentRate(count, nowMs);

  metrics.collected(
    [...raftName('current_state'), 'kafka_server_raft_metrics_current_state_info'],
    "1, with the replica's state as label: leader, follower, observer, candidate, prospective or unattached (current-state).",
    'gauge',
    ['current_state'],
    (): readonly (readonly [{ readonly current_state: QuorumState }, number])[] => [
      [{ current_state: quorum().state }, 1],
    ],
  );

  gauge(
    'current_leader',
    'ID of the leader of the quorum; -1 if unknown (current-leader).',
    () => quorum().leader.leaderId ?? -1,
  );
  gauge(
    'current_vote',
    'ID of the node that this one voted for; -1 if it did not (current-vote).',
    () => quorum().votedId ?? -1,
  );
  gauge('current_epoch', 'Epoch of the quorum (current-epoch).', () => quorum().epoch);
  gauge(
    'high_watermark',
    'Offset up to which the metadata log is committed; -1 if unknown (high-watermark).',
    () => quorum().highWatermark ?? -1,
  );
  gauge('log_end_offset', 'Next offset of the metadata log (log-end-offset).', () => quorum().logEndOffset);
  gauge('number_of_voters', 'Voters of the quorum (number-of-voters).', () => quorum().voters.size);
  gauge(
    'append_records_rate',
    'Metadata records appended per second as the leader (append-records-rate).',
    rate(() => quorum().statistics.recordsAppended),
  );
  gauge(
    'fetch_records_rate',
    'Metadata records fetched per second from the leader (fetch-records-rate).',
    rate(() => quorum().statistics.recordsFetched),
  );

  const latencies = [
    ['commit_latency', 'time to commit a metadata record, in milliseconds (commit-latency', 'commitMs'],
    ['election_latency', 'time to elect a leader, in milliseconds (election-latency', 'electionMs'],
  ] as const;
  for (const [name, help, summary] of latencies) {
    const recent = () => quorum().statistics[summary].recent(nowMs());
    gauge(`${name}_avg`, `Average ${help}-avg).`, () => recent().mean);
    gauge(`${name}_max`, `Longest ${help}-max).`, () => recent().max);
  }

  const channel = [
    ['incoming_byte', 'Bytes received from other replicas of the metadata log (incoming-byte-total).', 'bytesIn'],
    ['outgoing_byte', 'Bytes sent to other replicas of the metadata log (outgoing-byte-total).', 'bytesOut'],
    ['request', 'Requests sent to other replicas of the metadata log (request-total).', 'requests'],
    ['response', 'Responses from other replicas of the metadata log (response-total).', 'responses'],
  ] as const;

  for (const [name, help, count] of channel) {
    metrics.collected(
      [`kafka_server_raftchannelmetrics_${name}_total`, `kafka_server_raft_channel_metrics_${name}`],
      help,
      'counter',
      [],
      () => [[{}, traffic[count]]],
    );
  }
}
