import type { BrokerConfigValues } from '../../generated/broker-configs.ts';
import type { Documentation } from '../documentation.ts';
import { topicDocumentation } from '../topic-documentation.ts';

/** Leaders and followers. */
export const replicationDocumentation = {
  'alter.log.dirs.replication.quota.window.num':
    'Number of time windows over which the rate of moves between log directories is measured.',
  'alter.log.dirs.replication.quota.window.size.seconds':
    'Seconds per time window of the rate limit on moves between log directories.',
  'auto.leader.rebalance.enable':
    'Whether the controller regularly returns leadership of partitions to their preferred replicas.',
  'follower.replication.throttled.rate':
    'Maximum bytes per second that all throttled followers on this broker together fetch.',
  'inter.broker.listener.name': 'Name of the listener that brokers use to connect to each other.',
  'leader.imbalance.check.interval.seconds':
    'Seconds between checks for partitions whose leader is not the preferred replica.',
  'leader.replication.throttled.rate':
    'Maximum bytes per second that all throttled leaders on this broker together send to followers.',
  'min.insync.replicas': topicDocumentation['min.insync.replicas'],
  'num.replica.fetchers': 'Number of fetchers that replicate in parallel from each other broker.',
  'replica.fetch.backoff.ms': 'Milliseconds before a follower retries a partition whose fetch failed.',
  'replica.fetch.max.bytes':
    'Maximum bytes per partition that a follower fetches at a time; a single larger batch is still returned.',
  'replica.fetch.min.bytes':
    'Minimum bytes in a response to a follower; the leader waits for new records for up to replica.fetch.wait.max.ms.',
  'replica.fetch.response.max.bytes':
    'Maximum bytes of all partitions in one response to a follower; a single larger batch is still returned.',
  'replica.fetch.wait.max.ms':
    'Maximum milliseconds that a leader delays its response to a follower for lack of new records.',
  'replica.high.watermark.checkpoint.interval.ms': 'Milliseconds between checkpoints of the high watermarks.',
  'replica.lag.time.max.ms':
    'Milliseconds without catching up with the leader after which a follower leaves the in-sync replicas.',
  'replica.selector.class':
    'Class that selects the replica from which a consumer reads; if not set, consumers read from the leader.',
  'replica.socket.receive.buffer.bytes':
    'Receive buffer of follower sockets in bytes; with -1 or the default, the kernel adapts it.',
  'replica.socket.timeout.ms': 'Milliseconds without a response after which a fetch by a follower fails.',
  'replication.quota.window.num': 'Number of time windows over which the rate of throttled replicas is measured.',
  'replication.quota.window.size.seconds': 'Seconds per time window of the rate limits on throttled replicas.',
  'security.inter.broker.protocol':
    'Security protocol that selects the listener between brokers if inter.broker.listener.name is not set.',
  'unclean.leader.election.enable': topicDocumentation['unclean.leader.election.enable'],
  'unclean.leader.election.interval.ms':
    'Milliseconds between checks for leaderless partitions that allow an unclean leader election.',
} satisfies Partial<Documentation<BrokerConfigValues>>;
