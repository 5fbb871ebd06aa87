/** Configurations of topics, brokers, loggers, groups and client metrics subscriptions. */

import type { KafkaError } from '@skarab/base';
import { ConfigResourceType } from '@skarab/config';
import {
  type CreatableTopicConfigs,
  type DescribeConfigsResourceResult,
  describeConfigsApi,
  incrementalAlterConfigsApi,
  listConfigResourcesApi,
} from '@skarab/protocol';
import type { AdminCluster } from './admin-cluster.ts';
import type { Outcomes } from './outcomes.ts';
import { errorIn } from './response-errors.ts';
import { requestFromNodes } from './routes.ts';

/** The kinds of resources that have configurations, such as `TOPIC` and `BROKER`. */
export type ConfigType = Exclude<keyof typeof ConfigResourceType, 'UNKNOWN'>;

/** A topic, broker or other resource that has configurations. */
export interface ConfigResource {
  /** The kind of resource, which decides what `name` means. */
  readonly type: ConfigType;
  /**
   * The name of the resource. For a broker or its loggers, this is the broker ID; an empty name stands for the defaults
   * of all brokers.
   */
  readonly name: string;
}

/**
 * The sources of a value, indexed by their number in the protocol.
 * Source: org.apache.kafka.clients.admin.ConfigEntry.ConfigSource.
 */
export const CONFIG_SOURCES = [
  'UNKNOWN',
  'DYNAMIC_TOPIC_CONFIG',
  'DYNAMIC_BROKER_CONFIG',
  'DYNAMIC_DEFAULT_BROKER_CONFIG',
  'STATIC_BROKER_CONFIG',
  'DEFAULT_CONFIG',
  'DYNAMIC_BROKER_LOGGER_CONFIG',
  'DYNAMIC_CLIENT_METRICS_CONFIG',
  'DYNAMIC_GROUP_CONFIG',
] as const;
/** Where the value of a configuration was set. */
export type ConfigSource = (typeof CONFIG_SOURCES)[number];

/**
 * The value of a configuration in one source. The name can differ between sources: a topic's `retention.ms` is
 * `log.retention.ms` on the broker.
 */
export interface ConfigSynonym {
  /** Kafka's name of the configuration, such as `retention.ms`. */
  readonly name: string;
  /** The value as a string, or null if it is sensitive or not set. */
  readonly value: string | null;
  /** Where the value is set, such as on the topic, in a broker's file or by default. */
  readonly source: ConfigSource;
}

/** One configuration of a resource, with the value that is in effect. */
export interface ConfigEntry extends ConfigSynonym {
  /** Null if the value is sensitive or not set. */
  readonly value: string | null;
  /** Whether `alterConfigs` cannot change the value. */
  readonly isReadOnly: boolean;
  /** Whether the value is a secret, such as a password. Brokers never return such values. */
  readonly isSensitive: boolean;
  /** The values from all sources, highest precedence first. Present only with `includeSynonyms`. */
  readonly synonyms?: readonly ConfigSynonym[];
  /** The broker's description of the configuration. Present only with `includeDocumentation`. */
  readonly documentation?: string;
}

/** A resource with its configurations, sorted by name. */
export interface DescribedResource extends ConfigResource {
  /** The resource's configurations and their values. Configurations that are at their default value are included. */
  readonly configs: readonly ConfigEntry[];
}

/** A resource whose configurations are to be described. */
export interface ConfigQuery extends ConfigResource {
  /** The names of the configurations to describe. Default: all. */
  readonly configs?: readonly string[] | undefined;
}

/** Selects the optional fields of each `ConfigEntry`. Both default to false. */
export interface DescribeConfigsOptions {
  /** Also returns the overridden values, which come from sources with a lower precedence. */
  readonly includeSynonyms?: boolean | undefined;
  /** Also returns the broker's description of each configuration. */
  readonly includeDocumentation?: boolean | undefined;
}

/** Changes to the configurations of one resource. Configurations that are not named keep their values. */
export interface ConfigChange extends ConfigResource {
  /** The new values by configuration name, such as `{ 'retention.ms': 60_000 }`. */
  readonly set?: Readonly<Record<string, string | number | boolean>> | undefined;
  /** The names of configurations to reset to their defaults. */
  readonly delete?: readonly string[] | undefined;
  /** Elements to add to list-valued configurations, keyed by configuration name. */
  readonly append?: Readonly<Record<string, string>> | undefined;
  /** Elements to remove from list-valued configurations, keyed by configuration name. */
  readonly subtract?: Readonly<Record<string, string>> | undefined;
}

/** Source: org.apache.kafka.clients.admin.AlterConfigOp.OpType. */
const Operation = { SET: 0, DELETE: 1, APPEND: 2, SUBTRACT: 3 } as const;
/** The node ID for requests that need no particular node. */
const ANY_NODE = -1;

/** The resource types, keyed by their number in the protocol. */
const TYPES: ReadonlyMap<number, ConfigType> = new Map(
  Object.entries(ConfigResourceType).map(([name, type]) => [type, name as ConfigType]),
);

/** Returns the key of a resource's outcome, such as `TOPIC orders`. */
export const resourceName = ({ type, name }: ConfigResource): string => `${type} ${name}`;

type EntryFields = CreatableTopicConfigs & Partial<DescribeConfigsResourceResult>;

export function configEntry(fields: EntryFields): ConfigEntry {
  const { name, value, readOnly, configSource, isSensitive, synonyms = [], documentation } = fields;
  return {
    name,
    value,
    isSensitive,
    source: CONFIG_SOURCES[configSource] ?? 'UNKNOWN',
    isReadOnly: readOnly,
    ...(synonyms.length > 0 && {
      synonyms: synonyms.map((synonym) => ({ ...synonym, source: CONFIG_SOURCES[synonym.source] ?? 'UNKNOWN' })),
    }),
    ...(documentation != null && { documentation }),
  };
}

/** Returns the configurations of each resource, sorted by name. */
export function describeConfigs(
  access: AdminCluster,
  resources: readonly ConfigQuery[],
  { includeSynonyms = false, includeDocumentation = false }: DescribeConfigsOptions = {},
): Promise<Outcomes<DescribedResource>> {
  return requestFromOwners(access, resources, async (send, those) => {
    const request = {
      includeSynonyms,
      includeDocumentation,
      resources: those.map(({ type, name, configs }) => ({
        resourceType: ConfigResourceType[type],
        resourceName: name,
        configurationKeys: configs === undefined ? null : [...configs],
      })),
    };
    const { results } = await send(describeConfigsApi, request);
    return results.map((result) => {
      const resource: ConfigResource = { type: TYPES.get(result.resourceType)!, name: result.resourceName };
      const configs = result.configs.map(configEntry).sort((a, b) => (a.name < b.name ? -1 : 1));
      return [resourceName(resource), errorIn(result) ?? { ...resource, configs }];
    });
  });
}

/** Applies the changes with IncrementalAlterConfigs. With `validateOnly`, the brokers only check them. */
export function alterConfigs(
  access: AdminCluster,
  changes: readonly ConfigChange[],
  { validateOnly = false }: { readonly validateOnly?: boolean | undefined } = {},
): Promise<Outcomes<true>> {
  return requestFromOwners(access, changes, async (send, those) => {
    const request = {
      validateOnly,
      resources: those.map((change) => ({
        resourceType: ConfigResourceType[change.type],
        resourceName: change.name,
        configs: operationsOf(change),
      })),
    };
    const { responses } = await send(incrementalAlterConfigsApi, request);
    return responses.map((result) => {
      const resource = { type: TYPES.get(result.resourceType)!, name: result.resourceName };
      return [resourceName(resource), errorIn(result) ?? true];
    });
  });
}

function operationsOf({ set = {}, delete: deleted = [], append = {}, subtract = {} }: ConfigChange) {
  const operations = (configOperation: number, values: Readonly<Record<string, unknown>>) =>
    Object.entries(values).map(([name, value]) => ({ name, configOperation, value: String(value) }));
  return [
    ...deleted.map((name) => ({ name, configOperation: Operation.DELETE, value: null })),
    ...operations(Operation.SET, set),
    ...operations(Operation.APPEND, append),
    ...operations(Operation.SUBTRACT, subtract),
  ];
}

/** Returns the resources that have configurations of their own, sorted by name. Without types, returns all. */
export async function listConfigResources(
  access: AdminCluster,
  types: readonly ConfigType[] = [],
): Promise<ConfigResource[]> {
  const request = { resourceTypes: types.map((type) => ConfigResourceType[type]) };
  const { configResources } = await access.call(listConfigResourcesApi, request);
  return configResources
    .map(({ resourceType, resourceName: name }) => ({ type: TYPES.get(resourceType)!, name }))
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}

/**
 * Splits the resources by the node that must handle them, and calls `request` once for each node. A broker resource
 * goes to that broker, because only the broker itself knows all of its configurations and loggers. All other resources
 * go to any node in a single call.
 *
 * The outcomes are keyed by `resourceName`.
 */
export async function requestFromOwners<Resource extends ConfigResource, Result>(
  access: AdminCluster,
  resources: readonly Resource[],
  request: (
    send: AdminCluster['send'],
    resources: readonly Resource[],
  ) => Promise<readonly (readonly [string, Result | KafkaError])[]>,
): Promise<Outcomes<Result>> {
  const ownerOf = ({ type, name }: ConfigResource): number =>
    type === 'BROKER_LOGGER' || (type === 'BROKER' && name !== '') ? Number(name) : ANY_NODE;
  const hasOwners = resources.some((resource) => ownerOf(resource) !== ANY_NODE);
  // Describe the cluster first, because that loads the controllers' addresses, which the requests to individual nodes
  // need.
  if (access.usesControllers && hasOwners) await access.describeCluster();
  return requestFromNodes(access, resources, resourceName, ownerOf, async (nodeId, those) => {
    const send: AdminCluster['send'] = (api, message) =>
      nodeId === ANY_NODE ? access.send(api, message) : access.sendOnce(nodeId, api, message);
    return new Map(await request(send, those));
  });
}
