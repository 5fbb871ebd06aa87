/**
 * The metadata that a node had before the controllers were restored from an older backup.
 *
 * Suppose that a topic's retention was raised from a day to a year after that backup. The restored configuration would
 * delete its records at once. So the longer retention applies until an operator changes it, or discards the old
 * metadata. If the rollback has changed nothing that a user had set, the old metadata is discarded at once.
 */
import { isDeepStrictEqual } from 'node:util';
import { listed, StateError, silentLogger } from '@skarab/base';
import { ConfigResourceType, type DynamicBrokerConfig, resolveTopicConfig, type TopicConfig } from '@skarab/config';
import { type MetadataImage, readStoredImage } from '@skarab/metadata';
import type { QuarantineReport } from '@skarab/protocol/repair';
import { CLUSTER_METADATA_TOPIC, raftLogDirectory, replacedLogDirectory, requestReplacement } from '@skarab/raft';
import type { Storage } from '@skarab/storage';
import { applyBrokerConfigs } from '../metadata/dynamic-config-publisher.ts';
import type { NodeEnvironment } from '../node/node-environment.ts';

type TopicConfigs = (topic: string) => TopicConfig | undefined;

interface Rollback {
  readonly before: TopicConfigs;
  /** The configurations when this node started. */
  readonly after: TopicConfigs;
  readonly report: QuarantineReport;
}

const MAX_NAMED = 10;
const RETENTION = ['delete', 'compact', 'retentionMs', 'retentionBytes'] as const;

export class MetadataRollback {
  readonly #storage: Storage;
  #rollback: Rollback | undefined;

  /**
   * Compares the log that was set aside, if there is one, with the current metadata. `scratch` is a configuration
   * without dynamic values.
   *
   * @throws StateError if the controllers were formatted instead of restored.
   * @throws StorageError
   */
  static async load(
    { storage, logger }: NodeEnvironment,
    scratch: DynamicBrokerConfig,
    current: MetadataImage,
  ): Promise<MetadataRollback | undefined> {
    const { metadataLogDir, nodeId } = scratch.current;
    const directory = raftLogDirectory(metadataLogDir);
    const path = replacedLogDirectory(directory, 'rolled-back');
    const status = storage.status(path);
    if (status === null) return undefined;

    const image = readStoredImage(storage, path);
    if (isUnrelated(image, current, nodeId)) {
      // The fetched log must not pass for the beginning of the real one when the controllers have their disks again.
      requestReplacement(storage, directory, 'foreign');
      throw new StateError(
        'The controllers have been formatted, and know none of the topics: mount or restore their disks. ' +
          `To give up all topics instead, delete their former metadata in ${path}.`,
      );
    }

    const changes = findChanges(image, current);
    if (changes.length === 0) return void (await storage.remove(path));

    const reason = `the controllers have lost changes of ${listed(changes, ', ', MAX_NAMED)}`;
    logger.error({ path, reason }, 'the metadata was rolled back. Repeat the lost changes, then run skarab repair');
    const bytes = storage.list(path).reduce((sum, { name }) => sum + storage.status(`${path}/${name}`)!.size, 0);
    const report = { topic: CLUSTER_METADATA_TOPIC, partition: 0, path, bytes, sinceMs: status.modifiedMs, reason };
    return new MetadataRollback(storage, {
      before: topicConfigsOf(image, scratch),
      after: topicConfigsOf(current, scratch),
      report,
    });
  }

  private constructor(storage: Storage, rollback: Rollback) {
    this.#storage = storage;
    this.#rollback = rollback;
  }

  /** Undefined once the old metadata is discarded. */
  get report(): QuarantineReport | undefined {
    return this.#rollback?.report;
  }

  /** Returns a configuration that deletes only what both the current and the former one would delete. */
  withLongerRetention(topic: string, config: TopicConfig): TopicConfig {
    const former = this.#rollback?.before(topic);
    const restored = this.#rollback?.after(topic);
    if (former === undefined || RETENTION.some((name) => config[name] !== restored?.[name])) return config;

    const longer = (a: number, b: number): number => (a < 0 || b < 0 ? -1 : Math.max(a, b));
    return {
      ...config,
      delete: config.delete && former.delete,
      compact: config.compact && former.compact,
      retentionMs: longer(config.retentionMs, former.retentionMs),
      retentionBytes: longer(config.retentionBytes, former.retentionBytes),
    };
  }

  /** @throws StorageError */
  async discard(): Promise<void> {
    if (this.#rollback !== undefined) await this.#storage.remove(this.#rollback.report.path);
    this.#rollback = undefined;
  }
}

function topicConfigsOf(image: MetadataImage, scratch: DynamicBrokerConfig): TopicConfigs {
  for (const name of ['', String(scratch.current.nodeId)]) applyBrokerConfigs(scratch, image, name, silentLogger);
  const defaults = scratch.current;
  return (topic) =>
    image.topics.byName.has(topic)
      ? resolveTopicConfig(image.configs.get(ConfigResourceType.TOPIC, topic), defaults)
      : undefined;
}

/** A restored backup knows this broker, or at least one of the topics. */
function isUnrelated({ topics }: MetadataImage, current: MetadataImage, nodeId: number): boolean {
  const ids = [...topics.byId.keys()];
  return ids.length > 0 && !ids.some((id) => current.topics.byId.has(id)) && !current.cluster.brokers.has(nodeId);
}

/** Names what users had set in `former`, and what differs in `current`. */
function findChanges(former: MetadataImage, current: MetadataImage): string[] {
  const changes = new Set<string>();
  const aclsOf = ({ acls }: MetadataImage) => new Set(Array.from(acls.acls.values(), (acl) => JSON.stringify(acl)));
  const usersOf = ({ scram }: MetadataImage) => new Set(scram.credentials.values());
  if (!isDeepStrictEqual(aclsOf(former), aclsOf(current))) changes.add('ACLs');
  if (!isDeepStrictEqual(usersOf(former), usersOf(current))) changes.add('SCRAM credentials');

  for (const { id, name, partitions } of former.topics.byId.values())
    if ((current.topics.byId.get(id)?.partitions.length ?? 0) < partitions.length) changes.add(`topic ${name}`);
  for (const {
    resource: { type, name },
  } of [...former.configs, ...current.configs]) {
    const isTopic = type === ConfigResourceType.TOPIC;
    if (isTopic && !former.topics.byName.has(name)) continue;
    if (!isDeepStrictEqual(former.configs.get(type, name), current.configs.get(type, name)))
      changes.add(isTopic ? `topic ${name}` : 'dynamic configurations');
  }
  return [...changes];
}
