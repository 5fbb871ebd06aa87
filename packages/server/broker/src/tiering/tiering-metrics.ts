/**
 * The metrics of tiered storage. Kafka's names: kafka.server:type=BrokerTopicMetrics,
 * kafka.log.remote:type=RemoteLogManager and RemoteStorageThreadPool. Only the leader of a partition reports its sizes
 * and lags.
 */
import { getOrInsert } from '@skarab/base';
import type { CollectedSeries, MetricsRegistry } from '@skarab/telemetry';
import type { Counts, RemoteLogManager, SegmentStore, TieringCounts } from '@skarab/tiered';
import { meterName, percentName } from '../metrics/kafka-names.ts';

export interface TieringMetricsDependencies {
  readonly manager: RemoteLogManager;
  readonly counts: TieringCounts;
  readonly store: SegmentStore;
}

type Led = RemoteLogManager['led'][number];

export function addTieringMetrics(metrics: MetricsRegistry, deps: TieringMetricsDependencies): void {
  addCounters(metrics, deps);
  addPartitionGauges(metrics, deps);
  addPools(metrics, deps);
  metrics.gauge(
    'skarab_tiered_blocked_replicas',
    'Replicas that keep segments beyond local retention, because the store has not confirmed their copies.',
    () => deps.manager.blockedCount,
  );
  metrics.gauge(
    'skarab_tiered_unavailable_replicas',
    'Replicas that serve none or only some of their records, because their logs could not be reconciled with the store.',
    () => deps.manager.unavailableCount,
  );
  addStore(metrics, deps);
}

function addCounters(metrics: MetricsRegistry, deps: TieringMetricsDependencies): void {
  const counted = (name: string, field: keyof Counts, help: string): void => {
    const series = (): CollectedSeries[] => [
      ...Array.from(deps.counts.byTopic, ([topic, counts]) => [{ topic }, counts[field]] as const),
      [{}, deps.counts.total[field]],
    ];
    const names = meterName('server_brokertopicmetrics', name.toLowerCase());
    metrics.collected(names, `${help}, in total and by topic (${name}PerSec).`, 'counter', ['topic'], series);
  };

  counted('RemoteCopyBytes', 'copyBytes', 'Bytes of the segments that were copied to remote storage');
  counted('RemoteCopyRequests', 'copyRequests', 'Attempts to copy a segment');
  counted('RemoteCopyErrors', 'copyErrors', 'Failed attempts to copy a segment');
  counted('RemoteFetchBytes', 'fetchBytes', 'Bytes of the records that were read from remote storage');
  counted('RemoteFetchRequests', 'fetchRequests', 'Reads from remote storage');
  counted('RemoteFetchErrors', 'fetchErrors', 'Failed reads and searches in remote storage');
  counted('RemoteDeleteRequests', 'deleteRequests', 'Attempts to delete a remote segment');
  counted('RemoteDeleteErrors', 'deleteErrors', 'Failed attempts to delete a remote segment');
  counted('BuildRemoteLogAuxStateRequests', 'restoreRequests', 'Attempts to start a follower from remote storage');
  counted('BuildRemoteLogAuxStateErrors', 'restoreErrors', 'Failed attempts to start a follower from remote storage');

  const total = (name: string, help: string, read: (counts: Counts) => number): void =>
    metrics.collected(name, help, 'counter', [], () => [[{}, read(deps.counts.total)]]);
  const timer = 'kafka_log_remote_remotelogmanager_remotelogreaderfetchrateandtimems';
  total(`${timer}_count`, 'Reads from remote storage (RemoteLogReaderFetchRateAndTimeMs).', (all) => all.fetchRequests);
  total(`${timer}_sum`, 'Milliseconds that reads from remote storage have taken.', (all) => all.fetchMs);
  for (const kind of ['copy', 'fetch'] as const) {
    const help = `Milliseconds of waiting for remote.log.manager.${kind}.max.bytes.per.second (remote-${kind}-throttle-time).`;
    total(`kafka_server_remotelogmanager_remote_${kind}_throttle_time_total`, help, (all) => all[`${kind}ThrottleMs`]);
  }
}

function addPartitionGauges(metrics: MetricsRegistry, deps: TieringMetricsDependencies): void {
  const summed = (name: string, help: string, read: (led: Led) => number): void => {
    const series = (): CollectedSeries[] => {
      const sums = new Map<string, number>();
      for (const led of deps.manager.led) sums.set(led.at.topic, getOrInsert(sums, led.at.topic, () => 0) + read(led));
      const total = [...sums.values()].reduce((sum, value) => sum + value, 0);
      return [...Array.from(sums, ([topic, sum]) => [{ topic }, sum] as const), [{}, total]];
    };
    const metricName = `kafka_server_brokertopicmetrics_${name.toLowerCase()}`;
    metrics.collected(metricName, `${help}, in total and by topic (${name}).`, 'gauge', ['topic'], series);
  };

  const lagOf = ({ replica: { log } }: Led) =>
    log.config.copiesToRemote ? log.tier.copyLag : { bytes: 0, segments: 0 };
  summed('RemoteCopyLagBytes', 'Bytes of the closed segments that are due to be copied', (led) => lagOf(led).bytes);
  summed('RemoteCopyLagSegments', 'Closed segments that are due to be copied', (led) => lagOf(led).segments);
  summed(
    'RemoteDeleteLagBytes',
    'Bytes of the remote segments that are waiting to be deleted',
    ({ status }) => status.deleteLagBytes,
  );
  summed(
    'RemoteDeleteLagSegments',
    'Remote segments that are waiting to be deleted',
    ({ status }) => status.deleteLagSegments,
  );
  summed(
    'RemoteLogSizeBytes',
    'Bytes of the remote segments, before any compression by the store',
    ({ status }) => status.storedBytes,
  );
  summed('RemoteLogMetadataCount', 'Remote segments in any state', ({ remote }) => remote?.table.count ?? 0);
  summed(
    'RemoteLogSizeComputationTime',
    'Milliseconds that the last round of retention took',
    ({ status }) => status.computationMs,
  );

  const percent = (name: string, help: string, read: (led: Led) => readonly [size: number, limit: number]): void => {
    const series = (): CollectedSeries[] =>
      deps.manager.led.map((led) => {
        const [size, limit] = read(led);
        const { topic, partition } = led.at;
        return [{ topic, partition: String(partition) }, limit > 0 ? Math.floor((100 * size) / limit) : 0];
      });
    const names = percentName('log_remote_remotelogmanager', name.toLowerCase());
    metrics.collected(names, `${help}; 0 without one (${name}Percent).`, 'gauge', ['topic', 'partition'], series);
  };

  percent(
    'RetentionSizeIn',
    'Size of a partition in both tiers, in percent of retention.bytes',
    ({ replica: { log }, status }) => [status.storedBytes + log.tier.onlyLocalBytes, log.config.retentionBytes],
  );
  percent(
    'LocalRetentionSizeIn',
    'Local size of a partition, in percent of local.retention.bytes',
    ({ replica: { log } }) => [log.size, log.config.localRetentionBytes],
  );
}

function addPools(metrics: MetricsRegistry, deps: TieringMetricsDependencies): void {
  metrics.gauge(
    percentName('log_remote_remotelogmanager', 'remotelogmanagertasksavgidle'),
    'Idle fraction of remote.log.manager.copier.thread.pool.size, from 0 to 1 (RemoteLogManagerTasksAvgIdlePercent).',
    () => deps.manager.transfers.copies.idleRatio,
  );
  metrics.gauge(
    percentName('log_remote_remotestoragethreadpool', 'remotelogreaderavgidle'),
    'Idle fraction of remote.log.reader.threads, from 0 to 1 (RemoteLogReaderAvgIdlePercent).',
    () => deps.manager.reads.idleRatio,
  );
  metrics.gauge(
    'kafka_log_remote_remotestoragethreadpool_remotelogreadertaskqueuesize',
    'Reads from remote storage that have not begun (RemoteLogReaderTaskQueueSize).',
    () => deps.manager.reads.queueLength,
  );
}

function addStore(metrics: MetricsRegistry, deps: TieringMetricsDependencies): void {
  type Stats = SegmentStore['stats'];
  const counter = (name: string, help: string, label: string, read: (stats: Stats) => Record<string, number>): void =>
    metrics.collected(`skarab_object_store_${name}_total`, help, 'counter', [label], () =>
      Object.entries(read(deps.store.stats)).map(([value, count]) => [{ [label]: value }, count] as const),
    );

  counter('requests', 'Reads of ranges, and uploads and deletions of objects.', 'operation', (stats) => ({
    read: stats.readRequests,
    upload: stats.uploads,
    delete: stats.deletions,
  }));
  counter('bytes', 'Bytes transferred from and to the object store.', 'direction', (stats) => ({
    download: stats.downloadedBytes,
    upload: stats.uploadedBytes,
  }));
  counter('errors', 'Failed requests, and objects that were missing or damaged.', 'kind', (stats) => ({
    request: stats.failedRequests,
    damage: stats.damagedReads,
  }));

  metrics.collected(
    'skarab_object_store_thread_busy_seconds_total',
    'Time in which the thread for remote reads (tier-store) or for uploads (tier-upload) was working. Only running threads are listed.',
    'counter',
    ['thread'],
    () => (deps.store.threads?.() ?? []).map(({ name, busySeconds }) => [{ thread: name }, busySeconds] as const),
  );

  const ofCaches = (name: string, help: string, field: 'hits' | 'misses' | 'size'): void =>
    metrics.collected(
      `skarab_object_store_cache_${name}`,
      help,
      field === 'size' ? 'gauge' : 'counter',
      ['cache'],
      () => Object.entries(deps.store.stats.caches).map(([cache, stats]) => [{ cache }, stats[field]] as const),
    );

  ofCaches('hits_total', 'Lookups that a cache of tiered storage has served.', 'hits');
  ofCaches('misses_total', 'Lookups that a cache of tiered storage could not serve.', 'misses');
  ofCaches('size_bytes', 'Bytes in a cache of tiered storage.', 'size');
}
