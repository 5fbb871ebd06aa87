/**
 * Reads `meta.properties` of all log directories, and checks that they belong to this node and to the same cluster.
 *
 * If a directory lacks that file, the node does not start. Such a directory is usually the mount point of a disk that
 * is not mounted, and must not be mistaken for an empty disk. A directory that cannot be read counts as failed. The
 * node runs without it (KIP-112), unless it holds the metadata log.
 * Source: org.apache.kafka.metadata.properties.MetaPropertiesEnsemble, kafka.server.KafkaRaftServer.
 */
import {
  type Clock,
  CorruptDataError,
  type Random,
  randomUuid,
  StateError,
  StorageError,
  type Uuid,
} from '@skarab/base';
import { type BrokerConfig, FURTHER_NODES_DIRECTORY } from '@skarab/config';
import {
  decodeMetaProperties,
  encodeMetaProperties,
  META_PROPERTIES,
  type MetaProperties,
  PARTITION_METADATA,
  RECOVERY_POINT_CHECKPOINT,
} from '@skarab/log';
import { isReservedDirectory, NO_BOOTSTRAP_RECORDS, readBootstrap } from '@skarab/metadata';
import { markLogAsLost, raftLogDirectory } from '@skarab/raft';
import type { Storage } from '@skarab/storage';
import { trackDirectories } from './known-directories.ts';
import { checkKnownFormats } from './known-formats.ts';

export interface NodeIdentity {
  readonly clusterId: string;
  /** Directory IDs by path. */
  readonly directoryIds: ReadonlyMap<string, Uuid>;
  /** The log directories that cannot be read, by path. */
  readonly failedDirectories: ReadonlyMap<string, StorageError>;
  /**
   * True if the broker has every directory that it has had since it was formatted. No missing log can then reappear.
   */
  readonly hasAllDisks: boolean;
}

interface IdentityEnvironment {
  readonly storage: Storage;
  readonly clock: Clock;
  readonly random: Random;
}

/**
 * Reads the ID of each directory, and assigns an ID to directories that were formatted without one.
 *
 * @throws StateError if a directory is not formatted, has an unknown format, or belongs to another node or cluster.
 * @throws StorageError if the metadata log directory cannot be read.
 * @throws CorruptDataError if its `meta.properties` is damaged.
 */
export async function identifyDirectories(
  environment: IdentityEnvironment,
  config: BrokerConfig,
): Promise<NodeIdentity> {
  const { storage } = environment;
  const found = new Map<string, MetaProperties>();
  const failedDirectories = new Map<string, StorageError>();
  // Freshly formatted directories normally prove that a node is new. That does not hold for the additional nodes on a
  // host: the launcher formats their directories whenever they are missing, even if the node has run before.
  let isNewNode = !config.metadataLogDir.endsWith(`/${FURTHER_NODES_DIRECTORY}/${config.nodeId}`);

  for (const directory of new Set([config.metadataLogDir, ...config.logDirs])) {
    try {
      checkKnownFormats(storage, directory, config);
      const properties = readProperties(storage, directory);
      checkDirectory(storage, directory, properties, config);
      checkAgainst(found, directory, properties);
      if (hasBeenUsed(storage, directory)) isNewNode = false;
      found.set(directory, properties);
    } catch (error) {
      const isFailure = error instanceof StorageError || error instanceof CorruptDataError;
      if (!isFailure || directory === config.metadataLogDir) throw error;
      failedDirectories.set(
        directory,
        new StorageError(directory, error instanceof StorageError ? error.errno : 'CORRUPT', error.message, error),
      );
    }
  }

  await checkMetadataLog(storage, [...found.keys()], config);
  const clusterId = found.values().find((properties) => properties.clusterId !== null)?.clusterId;
  if (!clusterId)
    throw new StateError(`no cluster ID in ${config.metadataLogDir}/${META_PROPERTIES}: format the directory`);

  const directoryIds = new Map<string, Uuid>();
  for (const [directory, properties] of found)
    directoryIds.set(directory, properties.directoryId ?? (await assignId(environment, directory, properties)));
  const isFirstStart = isNewNode && failedDirectories.size === 0 && config.processRoles.has('broker');
  const hasAllDisks = await trackDirectories(storage, config.metadataLogDir, [...directoryIds.values()], isFirstStart);
  return { clusterId, directoryIds, failedDirectories, hasAllDisks };
}

function readProperties(storage: Storage, directory: string): MetaProperties {
  const file = `${directory}/${META_PROPERTIES}`;
  const bytes = storage.readFile(file);
  if (bytes !== null) return decodeMetaProperties(bytes, file);
  throw new StateError(
    `No \`${META_PROPERTIES}\` found in ${directory} (have you run \`kafka-storage.sh\` to format the directory?) ` +
      'If this node has used the directory before, do not format it: mount its disk.',
  );
}

function checkDirectory(storage: Storage, directory: string, properties: MetaProperties, config: BrokerConfig): void {
  const { nodeId, directoryId } = properties;
  if (nodeId !== null && nodeId !== config.nodeId) {
    throw new StateError(
      `Stored node id ${nodeId} doesn't match previous node id ${config.nodeId} in ${directory}/${META_PROPERTIES}. If you moved your data, make ` +
        'sure your configured node id matches. If you intend to create a new node, you should remove all data in your data directories.',
    );
  }
  if (directoryId !== null && isReservedDirectory(directoryId))
    throw new StateError(`Invalid reserved directory ID ${directoryId} found in ${directory}`);

  // Detect that `log.dirs` was reordered. The node would otherwise start with an empty metadata log.
  const metadataLog = raftLogDirectory(directory);
  if (directory !== config.metadataLogDir && storage.status(metadataLog) !== null) {
    throw new StateError(
      `Found unexpected metadata location in data directory \`${metadataLog}\` (the configured metadata directory is ${config.metadataLogDir}).`,
    );
  }
}

function checkAgainst(
  earlier: ReadonlyMap<string, MetaProperties>,
  directory: string,
  { clusterId, directoryId }: MetaProperties,
): void {
  for (const [path, other] of earlier) {
    if (clusterId !== null && other.clusterId !== null && clusterId !== other.clusterId)
      throw new StateError(
        `Invalid cluster.id in: ${directory}/${META_PROPERTIES}. Expected ${other.clusterId}, but read ${clusterId}`,
      );
    // If two paths lead to the same directory, every log would look like a duplicate of itself.
    if (directoryId !== null && directoryId === other.directoryId)
      throw new StateError(
        `Duplicate directory ID Optional[${directoryId}] found. It was the ID of ${path}, but also of ${directory}`,
      );
  }
}

/**
 * Detects a controller that has partition logs but has lost its metadata log. Starting such a controller is dangerous:
 * - As the only voter, it would start a cluster without topics, users and ACLs, and quarantine all its logs.
 * - As one of several voters, it could help to elect a voter that lags behind.
 */
async function checkMetadataLog(storage: Storage, directories: readonly string[], config: BrokerConfig): Promise<void> {
  const { quorumVoters, processRoles, metadataLogDir } = config;
  const metadataLog = raftLogDirectory(metadataLogDir);
  if (!processRoles.has('controller') || hasMetadataLog(storage, metadataLogDir)) return;
  const partition = directories
    .values()
    .flatMap((directory) => storage.list(directory).map((entry) => ({ ...entry, path: `${directory}/${entry.name}` })))
    .find(
      ({ path, isDirectory }) =>
        isDirectory && /-\d+$/.test(path) && storage.status(`${path}/${PARTITION_METADATA}`) !== null,
    );
  if (partition === undefined) {
    // One of several voters gets the records from the leader.
    if (quorumVoters.size !== 1 || readBootstrap(storage, metadataLogDir) !== null) return;
    throw new StateError(`${metadataLog} is missing or empty, and ${NO_BOOTSTRAP_RECORDS}`);
  }

  if (quorumVoters.size !== 1) return markLogAsLost(storage, metadataLog);
  throw new StateError(
    `${metadataLog} is missing or empty, although this node is the only controller and has the partition ${partition.path}. ` +
      'Check log.dirs and metadata.log.dir. To start a new cluster, empty the directories and format them.',
  );
}

function hasBeenUsed(storage: Storage, directory: string): boolean {
  return storage.status(`${directory}/${RECOVERY_POINT_CHECKPOINT}`) !== null || hasMetadataLog(storage, directory);
}

function hasMetadataLog(storage: Storage, directory: string): boolean {
  const metadataLog = raftLogDirectory(directory);
  return storage.status(metadataLog) !== null && storage.list(metadataLog).some(({ name }) => name.endsWith('.log'));
}

/**
 * Gives a directory an ID if it was formatted before KIP-858. Without an ID, a failure of the directory could not be
 * reported to the controller.
 */
async function assignId(
  { storage, clock, random }: IdentityEnvironment,
  directory: string,
  properties: MetaProperties,
): Promise<Uuid> {
  const directoryId = randomUuid(random.bytes);
  const bytes = encodeMetaProperties({ ...properties, directoryId }, new Date(clock.nowMs()).toUTCString());
  await storage.replaceFileDurably(`${directory}/${META_PROPERTIES}`, bytes);
  return directoryId;
}
