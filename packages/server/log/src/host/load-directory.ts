/**
 * Loads all logs of one log directory.
 *
 * After a clean shutdown, a thousand logs are loaded in a fraction of a second, in slices. Otherwise the logs are
 * recovered one after the other, with asynchronous reads. Source: kafka.log.LogManager (loadLogs).
 */
import { finishInTurns, getOrInsert, mapSliced, type TopicPartition } from '@skarab/base';
import { FURTHER_NODES_DIRECTORY, type LogConfig } from '@skarab/config';
import { type DirectoryState, METADATA_TOPIC, parseLogDirectoryName } from '../core/file-names.ts';
import type { PartitionLog } from '../core/partition-log.ts';
import { SegmentOverflow } from '../core/segment-split.ts';
import { type CheckpointedOffsets, type LogDirectory, NOT_CHECKPOINTED } from './log-directory.ts';
import type { LogHost } from './log-host.ts';
import type { LoadProgress } from './log-manager-options.ts';
import { openPartitionLog, openPartitionLogNow } from './open-log.ts';
import { markerOf } from './stale-checkpoints.ts';

interface LoadDirectoryOptions {
  readonly configFor: (topic: string) => LogConfig;
  readonly onProgress?: ((progress: LoadProgress) => void) | undefined;
}

interface LoadedDirectory {
  readonly logs: readonly PartitionLog[];
  /** The directories of deleted logs. They still have to be removed from disk. */
  readonly deleted: readonly string[];
}

/** Where JVM Kafka caches the indexes of remote segments. */
const JVM_INDEX_CACHE = 'remote-log-index-cache';

interface PartitionDirectory extends TopicPartition {
  readonly path: string;
  readonly state: DirectoryState;
}

/**
 * Loads the logs of a directory.
 *
 * @throws StorageError
 * @throws CorruptDataError
 */
export async function loadDirectory(
  host: LogHost,
  directory: LogDirectory,
  options: LoadDirectoryOptions,
): Promise<LoadedDirectory> {
  const directories = partitionDirectoriesIn(host, directory);
  const toLoad = directories.filter(({ state }) => state === 'current' || state === 'future');
  const offsetsOf = await finishInTurns(directory.readCheckpoints(), host.clock);
  directory.unmarkClean();
  directory.closedOffsets = offsetsOf;
  const logs: PartitionLog[] = [];

  // Shared by all partitions of a topic.
  const configs = new Map<string, LogConfig>();
  const configOf = (topic: string): LogConfig => {
    return getOrInsert(configs, topic, () => options.configFor(topic));
  };

  // Ignore the checkpoints of a log whose directory has the stale-checkpoints marker file. The exception is a start
  // after a clean shutdown, because a clean shutdown rewrites the checkpoints.
  const checkpointed = (path: string, log: string): CheckpointedOffsets =>
    directory.wasClean || host.storage.status(markerOf(path)) === null ? offsetsOf(log) : NOT_CHECKPOINTED;

  const prepare = ({ path, topic, partition }: PartitionDirectory) => {
    const onProgress = (segmentsLeft: number): void =>
      options.onProgress?.({ logDir: directory.path, logsLoaded: logs.length, logCount: toLoad.length, segmentsLeft });
    const config = configOf(topic);
    const { wasClean: isClean, mayHaveLostPower } = directory;
    const found = { ...checkpointed(path, `${topic}-${partition}`), isClean, mayHaveLostPower };
    return { path, options: { ...found, config, onProgress, allowsBackgroundWrites: true } };
  };

  const add = (log: PartitionLog): void => {
    log.updateHighWatermark(checkpointed(log.directory, log.name).highWatermark);
    logs.push(log);
  };

  const slow: PartitionDirectory[] = directory.wasClean ? [] : toLoad;
  if (directory.wasClean) {
    await mapSliced(host.clock, toLoad, (entry) => {
      const prepared = prepare(entry);
      try {
        add(openPartitionLogNow(host, prepared.path, prepared.options));
      } catch (error) {
        if (!(error instanceof SegmentOverflow)) throw error;
        slow.push(entry);
      }
    });
  }

  for (const entry of slow) {
    const prepared = prepare(entry);
    add(await openPartitionLog(host, prepared.path, prepared.options));
  }

  options.onProgress?.({ logDir: directory.path, logsLoaded: logs.length, logCount: toLoad.length, segmentsLeft: 0 });
  await directory.markOpened(host.clock.nowMs());
  directory.isLoaded = true;
  return { logs, deleted: pathsIn(directories, 'delete') };
}

function pathsIn(directories: readonly PartitionDirectory[], wanted: DirectoryState): string[] {
  return directories.filter(({ state }) => state === wanted).map(({ path }) => path);
}

/** Returns the partition directories, without the metadata log. */
function partitionDirectoriesIn(host: LogHost, directory: LogDirectory): PartitionDirectory[] {
  const directories: PartitionDirectory[] = [];
  for (const { name, isDirectory } of host.storage.list(directory.path)) {
    if (!isDirectory || name === JVM_INDEX_CACHE || name === FURTHER_NODES_DIRECTORY) continue;
    const parsed = parseLogDirectoryName(name);
    if (parsed === null) {
      host.logger.warn(
        { directory: `${directory.path}/${name}` },
        'ignoring directory that is not in the form of topic-partition',
      );
    } else if (parsed.topic !== METADATA_TOPIC) {
      directories.push({ path: `${directory.path}/${name}`, ...parsed });
    }
  }
  return directories;
}
