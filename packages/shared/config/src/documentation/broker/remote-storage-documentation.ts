import type { BrokerConfigValues } from '../../generated/broker-configs.ts';
import type { Documentation } from '../documentation.ts';

/** Tiered storage. */
export const remoteStorageDocumentation = {
  'follower.fetch.last.tiered.offset.enable':
    'Whether a new follower starts after the last record in remote storage instead of copying the whole local log.',
  'log.local.retention.bytes':
    'Bytes of a partition to keep on local disks when remote storage is enabled; -2 uses log.retention.bytes.',
  'log.local.retention.ms':
    'Milliseconds for which segments stay on local disks when remote storage is enabled; -2 uses log.retention.ms.',
  'log.remote.copy.lag.bytes':
    'Bytes of newer local data after which a segment is copied to remote storage; -1 uses log.local.retention.bytes.',
  'log.remote.copy.lag.ms':
    'Milliseconds after its newest record at which a segment is copied to remote storage; -1 uses log.local.retention.ms.',
  'remote.fetch.max.wait.ms':
    'Maximum milliseconds that a consumer waits for a response when it reads from remote storage.',
  'remote.list.offsets.request.timeout.ms': 'Milliseconds after which an offset look-up in remote storage fails.',
  'remote.log.index.file.cache.total.size.bytes':
    'Maximum bytes on local disks for indexes fetched from remote storage.',
  'remote.log.index.file.cache.ttl.ms':
    'Milliseconds without use after which an index fetched from remote storage leaves the cache.',
  'remote.log.manager.copier.thread.pool.size': 'Threads that copy segments to remote storage.',
  'remote.log.manager.copy.max.bytes.per.second': 'Maximum bytes per second that the broker copies to remote storage.',
  'remote.log.manager.copy.quota.window.num':
    'Number of time windows over which the rate of copying to remote storage is measured.',
  'remote.log.manager.copy.quota.window.size.seconds':
    'Seconds per time window of the rate limit on copying to remote storage.',
  'remote.log.manager.expiration.thread.pool.size': 'Threads that delete expired segments from remote storage.',
  'remote.log.manager.fetch.max.bytes.per.second':
    'Maximum bytes per second that the broker reads from remote storage.',
  'remote.log.manager.fetch.quota.window.num':
    'Number of time windows over which the rate of reading from remote storage is measured.',
  'remote.log.manager.fetch.quota.window.size.seconds':
    'Seconds per time window of the rate limit on reading from remote storage.',
  'remote.log.manager.follower.thread.pool.size': 'Threads that update followers on the contents of remote storage.',
  'remote.log.manager.task.interval.ms':
    'Milliseconds between checks for segments to copy to remote storage or delete from it.',
  'remote.log.manager.task.retry.backoff.max.ms':
    'Maximum milliseconds before a failed remote storage task is retried.',
  'remote.log.manager.task.retry.backoff.ms':
    'Milliseconds before a failed remote storage task is first retried; later delays are longer.',
  'remote.log.manager.task.retry.jitter':
    'Fraction, from 0 to 0.5, by which the retry delay of a remote storage task varies at random.',
  'remote.log.manager.thread.pool.size':
    'Older name of remote.log.manager.follower.thread.pool.size, which is still accepted.',
  'remote.log.metadata.custom.metadata.max.bytes':
    'Maximum bytes of custom metadata that the remote storage manager can attach to a segment.',
  'remote.log.metadata.manager.class.name': 'Class that manages the metadata of segments in remote storage.',
  'remote.log.metadata.manager.class.path': 'Class path from which remote.log.metadata.manager.class.name is loaded.',
  'remote.log.metadata.manager.impl.prefix':
    'Prefix of the configurations that are passed to the remote log metadata manager.',
  'remote.log.metadata.manager.listener.name':
    'Listener through which the remote log metadata manager connects to the broker.',
  'remote.log.reader.max.pending.tasks': 'Maximum number of remote storage reads that can wait for a thread.',
  'remote.log.reader.threads': 'Threads that read from remote storage.',
  'remote.log.storage.manager.class.name': 'Class that copies segments to remote storage and reads them from there.',
  'remote.log.storage.manager.class.path': 'Class path from which remote.log.storage.manager.class.name is loaded.',
  'remote.log.storage.manager.impl.prefix':
    'Prefix of the configurations that are passed to the remote storage manager.',
  'remote.log.storage.system.enable': 'Whether topics on the broker can use remote storage.',
} satisfies Partial<Documentation<BrokerConfigValues>>;
