import type { BrokerConfigValues } from '../../generated/broker-configs.ts';
import type { Documentation } from '../documentation.ts';

/** Controllers, their quorum and the metadata log. */
export const quorumDocumentation = {
  'controller.listener.names':
    'Names of the controller listeners; brokers connect to controllers through the first one.',
  'controller.performance.always.log.threshold.ms':
    'Milliseconds above which the duration of a controller operation is always logged.',
  'controller.performance.sample.period.ms':
    'Milliseconds between log lines that summarize the durations of controller operations.',
  'controller.quorum.append.linger.ms':
    'Maximum milliseconds that the active controller collects records before it writes them to disk together.',
  'controller.quorum.auto.join.enable': 'Whether a new controller adds itself to the voters of the quorum.',
  'controller.quorum.bootstrap.servers':
    'Addresses, each written as host:port, at which nodes discover the controllers.',
  'controller.quorum.election.backoff.max.ms':
    'Maximum milliseconds before a voter that is not a preferred successor starts an election after the leader resigns.',
  'controller.quorum.election.timeout.ms':
    'Minimum milliseconds that a voter waits for votes; a random delay of up to the same length is added.',
  'controller.quorum.fetch.max.bytes':
    'Maximum bytes returned by one fetch from the metadata log; a single larger batch is still returned.',
  'controller.quorum.fetch.snapshot.max.bytes': 'Maximum bytes of a metadata snapshot that one response carries.',
  'controller.quorum.fetch.timeout.ms':
    'A voter starts an election when it has been unable to fetch from the leader for this many milliseconds.',
  'controller.quorum.request.timeout.ms':
    'Milliseconds without a response after which a request within the controller quorum fails.',
  'controller.quorum.retry.backoff.ms': 'Milliseconds before a failed request within the controller quorum is retried.',
  'controller.quorum.voters':
    'Voters of a static quorum, each written as id@host:port; leave empty for a quorum whose voters can change.',
  'controller.socket.timeout.ms':
    'Milliseconds that a broker waits for a response from the controller before it retries the request.',
  'internal.metadata.delete.delay.millis': 'Milliseconds for which deleted files of the metadata log stay on disk.',
  'internal.metadata.log.segment.bytes':
    'Replaces metadata.log.segment.bytes in tests that need segments smaller than its minimum.',
  'internal.metadata.max.batch.size.in.bytes': 'Maximum bytes of a batch in the metadata log.',
  'metadata.log.dir': 'Directory of the metadata log; if not set, the first directory in log.dirs is used.',
  'metadata.log.max.record.bytes.between.snapshots':
    'Bytes of new metadata records after which the node writes a snapshot.',
  'metadata.log.max.snapshot.interval.ms':
    'Maximum milliseconds before changed metadata is written to a snapshot; 0 disables snapshots by time.',
  'metadata.log.segment.bytes':
    'Maximum bytes of a metadata log segment; an append that would exceed it starts a new segment.',
  'metadata.log.segment.ms':
    'Milliseconds after which a new metadata log segment starts, even if the current one is not full.',
  'metadata.max.idle.interval.ms':
    'Milliseconds between no-op records that the active controller writes to advance the metadata log; 0 disables them.',
  'metadata.max.retention.bytes': 'Total bytes of metadata segments and snapshots above which the oldest are deleted.',
  'metadata.max.retention.ms':
    'Milliseconds after which metadata segments and snapshots are deleted if a newer snapshot exists.',
} satisfies Partial<Documentation<BrokerConfigValues>>;
