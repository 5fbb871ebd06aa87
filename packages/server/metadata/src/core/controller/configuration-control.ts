/**
 * Decides on changes of configurations, and computes the effective configurations of topics.
 *
 * The changes of one resource are applied atomically. With eligible leader replicas enabled, min.insync.replicas can
 * only be set for topics and for the whole cluster, not for single brokers. Changing min.insync.replicas then clears
 * the eligible leader replicas.
 * Source: org.apache.kafka.controller.ConfigurationControlManager; KIP-226, KIP-339, KIP-966, KIP-1066.
 */
import { getOrInsert } from '@skarab/base';
import { ConfigResourceType, storedTopicValue } from '@skarab/config';
import { ErrorCode, newClearElrRecord } from '@skarab/protocol';
import { isCordonedLogDirsSupported, metadataVersionName } from '../feature/metadata-version.ts';
import { type ConfigResource, type ConfigurationsImage, configRecord } from '../image/configurations-image.ts';
import type { MetadataRecord, MetadataRecordOf } from '../record/metadata-record.ts';
import type { ConfigLayers, ConfigSchema, EffectiveConfig } from './config-schema.ts';
import type { ControllerState } from './controller-state.ts';
import { type ErrorValue, failure } from './decision.ts';

const MIN_INSYNC_REPLICAS = 'min.insync.replicas';
const UNCLEAN_LEADER_ELECTION = 'unclean.leader.election.enable';
const CORDONED_LOG_DIRS = 'cordoned.log.dirs';
const MAX_VALUE_LENGTH = 32767;

/** Protocol numbers of the operations in IncrementalAlterConfigs. */
export const AlterConfigOp = { SET: 0, DELETE: 1, APPEND: 2, SUBTRACT: 3 } as const;

/** A change of one configuration. */
interface ConfigChange {
  readonly name: string;
  /** One of `AlterConfigOp`. */
  readonly operation: number;
  readonly value: string | null;
}

/** The records of a change, or the reason for its rejection. */
export type ConfigChangeResult = { readonly records: readonly MetadataRecord[] } | { readonly error: ErrorValue };

/** Returns an error if the resource doesn't exist. */
type ResourceExistence = (resource: ConfigResource) => ErrorValue | null;

export interface ConfigurationOptions {
  readonly nodeId: number;
  readonly schema: ConfigSchema;
  /** Content of the node's properties file. */
  readonly staticConfig: ReadonlyMap<string, string>;
}

interface AlterConfigOptions {
  /** Checks that the resource exists. Null for a resource that the same request creates. */
  readonly existence: ResourceExistence | null;
  readonly forwarded: boolean;
}

type ConfigRecordValue = MetadataRecordOf<'ConfigRecord'>;

type EffectiveByTopic = Map<ReadonlyMap<string, string>, Map<string, EffectiveConfig>>;

/** Decider of configurations. */
export class ConfigurationControl {
  readonly #state: ControllerState;
  readonly #options: ConfigurationOptions;
  /**
   * Caches the effective topic configurations for one image. The key is the map of a topic's own overrides. Most topics
   * have no overrides and share one empty map, so they also share one cache entry.
   */
  #effective: { readonly configs: ConfigurationsImage | null; readonly byTopic: EffectiveByTopic } = {
    configs: null,
    byTopic: new Map(),
  };

  constructor(state: ControllerState, options: ConfigurationOptions) {
    this.#state = state;
    this.#options = options;
  }

  /** Changes individual configuration keys of a resource. */
  incrementalAlter(
    resource: ConfigResource,
    changes: readonly ConfigChange[],
    options: AlterConfigOptions,
  ): ConfigChangeResult {
    const current = this.#current(resource);
    const records: ConfigRecordValue[] = [];
    for (const change of changes) {
      const before = current.get(change.name) ?? null;
      const value = this.#valueAfter(resource, change, before);
      if (typeof value === 'object' && value !== null) return { error: value };
      if (needsRecord(resource, before, value)) records.push(configRecord(resource, change.name, value));
    }
    return this.#validated(resource, records, [], options);
  }

  /** Replaces all configurations of a resource. */
  legacyAlter(
    resource: ConfigResource,
    configs: ReadonlyMap<string, string | null>,
    options: AlterConfigOptions,
  ): ConfigChangeResult {
    const current = this.#current(resource);
    const altered: ConfigRecordValue[] = [];
    for (const [name, value] of configs) {
      if (needsRecord(resource, current.get(name) ?? null, value)) altered.push(configRecord(resource, name, value));
    }
    const dropped = [...current.keys()]
      .filter((name) => !configs.has(name))
      .map((name) => configRecord(resource, name, null));
    return this.#validated(resource, altered, dropped, options);
  }

  /** Returns a topic's min.insync.replicas, capped at its replication factor. */
  effectiveMinIsr(topicName: string): number {
    const replicationFactor = this.#state.image.topics.byName.get(topicName)?.partitions[0]?.replicas.length ?? 1;
    const { value } = this.#topicConfig(topicName, MIN_INSYNC_REPLICAS);
    return Math.min(Number(storedTopicValue(MIN_INSYNC_REPLICAS, value) ?? replicationFactor), replicationFactor);
  }

  /** Returns unclean.leader.election.enable of a topic. */
  isUncleanElectionEnabled(topicName: string): boolean {
    return (
      storedTopicValue(UNCLEAN_LEADER_ELECTION, this.#topicConfig(topicName, UNCLEAN_LEADER_ELECTION).value) === true
    );
  }

  /** Returns the effective configurations that a new topic would have if it were created with `configs`. */
  effectiveTopicConfigs(configs: ReadonlyMap<string, string>): readonly EffectiveConfig[] {
    return this.#options.schema.effectiveTopicConfigs(this.#layers(configs));
  }

  /** min.insync.replicas from the properties file, or its default. */
  get staticMinIsr(): string {
    const none = new Map<string, string>();
    const layers = { topic: none, node: none, cluster: none, static: this.#options.staticConfig };
    return this.#options.schema.effectiveTopicConfig(MIN_INSYNC_REPLICAS, layers).value ?? '1';
  }

  /** Returns the records that must be written before eligible leader replicas are enabled. */
  elrSafetyRecords(): MetadataRecord[] {
    const records: MetadataRecord[] = [];
    const { configs } = this.#state.image;
    const cluster: ConfigResource = { type: ConfigResourceType.BROKER, name: '' };
    if (!configs.clusterDefaults.has(MIN_INSYNC_REPLICAS)) {
      records.push(configRecord(cluster, MIN_INSYNC_REPLICAS, this.staticMinIsr));
    }
    for (const { resource, data } of configs) {
      const isBroker = resource.type === ConfigResourceType.BROKER && resource.name !== '';
      if (isBroker && data.has(MIN_INSYNC_REPLICAS)) records.push(configRecord(resource, MIN_INSYNC_REPLICAS, null));
    }
    return records;
  }

  #current(resource: ConfigResource): ReadonlyMap<string, string> {
    return this.#state.image.configs.get(resource.type, resource.name);
  }

  #topicConfig(topicName: string, name: string): EffectiveConfig {
    const { configs } = this.#state.image;
    if (this.#effective.configs !== configs) this.#effective = { configs, byTopic: new Map() };
    const topic = configs.get(ConfigResourceType.TOPIC, topicName);
    const known = getOrInsert(this.#effective.byTopic, topic, () => new Map());
    return getOrInsert(known, name, () => this.#options.schema.effectiveTopicConfig(name, this.#layers(topic)));
  }

  #layers(topic: ReadonlyMap<string, string>): ConfigLayers {
    const { configs } = this.#state.image;
    return {
      topic,
      node: configs.get(ConfigResourceType.BROKER, String(this.#options.nodeId)),
      cluster: configs.clusterDefaults,
      static: this.#options.staticConfig,
    };
  }

  /**
   * Returns the value of a configuration after a change. Returns null if the change removes the configuration, and an
   * error if the change is invalid.
   */
  #valueAfter(resource: ConfigResource, change: ConfigChange, before: string | null): string | null | ErrorValue {
    const { schema } = this.#options;

    switch (change.operation) {
      case AlterConfigOp.SET:
        return change.value;
      case AlterConfigOp.DELETE:
        return null;
      case AlterConfigOp.APPEND:
      case AlterConfigOp.SUBTRACT: {
        const isAppend = change.operation === AlterConfigOp.APPEND;
        if (!schema.isList(resource.type, change.name)) {
          const what = `${isAppend ? 'APPEND' : 'SUBTRACT'} to key ${change.name}`;
          return failure(ErrorCode.INVALID_CONFIG, `Can't ${what} because its type is not LIST.`);
        }
        const parts = splitList(before ?? schema.defaultValue(resource.type, change.name));
        const operand = (change.value ?? '').split(',');
        const added = isAppend ? operand.filter((part) => !parts.includes(part)) : [];
        const kept = isAppend ? parts : parts.filter((part) => !operand.includes(part));
        return [...kept, ...new Set(added)].join(',');
      }
      default:
        return failure(ErrorCode.INVALID_REQUEST, `Unknown operation type ${change.operation}`);
    }
  }

  #validated(
    resource: ConfigResource,
    altered: readonly ConfigRecordValue[],
    dropped: readonly ConfigRecordValue[],
    options: AlterConfigOptions,
  ): ConfigChangeResult {
    const existing = this.#current(resource);
    const configs = new Map(existing);
    for (const { data } of [...altered, ...dropped]) {
      const error = this.#reasonForbidden(data, existing, options.forwarded);
      if (error !== null) return { error };
      if (data.value === null) configs.delete(data.name);
      else configs.set(data.name, data.value);
    }
    const error = this.#options.schema.validate(resource, configs, existing) ?? options.existence?.(resource) ?? null;
    if (error !== null) return { error };
    const records = [...altered, ...dropped];
    return { records: [...records, ...this.#clearElrRecords(records)] };
  }

  #reasonForbidden(
    data: ConfigRecordValue['data'],
    existing: ReadonlyMap<string, string>,
    forwarded: boolean,
  ): ErrorValue | null {
    const isBroker = data.resourceType === ConfigResourceType.BROKER;
    if (isBroker && data.name === MIN_INSYNC_REPLICAS && this.#state.elrEnabled) {
      if (data.resourceName !== '') return invalid(`Broker-level ${data.name} cannot be altered while ELR is enabled.`);
      if (data.value === null) return invalid(`Cluster-level ${data.name} cannot be removed while ELR is enabled.`);
    }

    if (isBroker && data.name === CORDONED_LOG_DIRS) {
      const error = this.#reasonNotCordonable(data.value, existing.get(CORDONED_LOG_DIRS), forwarded);
      if (error !== null) return error;
    }

    if (data.value !== null && data.value.length > MAX_VALUE_LENGTH) {
      return invalid(
        `The configuration value cannot be added because it exceeds the maximum value size of ${MAX_VALUE_LENGTH} bytes.`,
      );
    }

    return null;
  }

  /**
   * Validates a broker's list of cordoned directories. Only the broker knows its directory paths. So a request that was
   * not forwarded by the broker may remove directories from the list, but not add any.
   */
  #reasonNotCordonable(value: string | null, current: string | undefined, forwarded: boolean): ErrorValue | null {
    if (!isCordonedLogDirsSupported(this.#state.metadataVersion)) {
      return invalid(
        `The ${CORDONED_LOG_DIRS} configuration value cannot be set because it requires metadata.version >= ` +
          metadataVersionName(30),
      );
    }
    if (forwarded || value === null || value.trim() === '') return null;
    const allowed = current === undefined ? [] : splitTrimmed(current);
    if (splitTrimmed(value).every((directory) => allowed.includes(directory))) return null;
    return invalid(
      `When updating ${CORDONED_LOG_DIRS} via controllers,  the new value must be a subset of the current configuration value.`,
    );
  }

  #clearElrRecords(records: readonly ConfigRecordValue[]): MetadataRecord[] {
    if (!this.#state.elrEnabled) return [];
    return records
      .filter(({ data }) => data.name === MIN_INSYNC_REPLICAS)
      .map(({ data }) => {
        const topicName = data.resourceType === ConfigResourceType.TOPIC ? data.resourceName : '';
        return { type: 'ClearElrRecord', version: 0, data: newClearElrRecord({ topicName }) };
      });
  }
}

/**
 * Whether a change needs a record. Broker configurations are written even if they are unchanged, because the record
 * makes the broker reload the files that the configurations refer to.
 */
function needsRecord(resource: ConfigResource, before: string | null, value: string | null): boolean {
  return before !== value || resource.type === ConfigResourceType.BROKER;
}

function splitList(value: string | null): string[] {
  return (value ?? '').split(',').filter((part) => part !== '');
}

function splitTrimmed(value: string): string[] {
  return value.split(',').map((part) => part.trim());
}

function invalid(message: string): ErrorValue {
  return failure(ErrorCode.INVALID_CONFIG, message);
}
