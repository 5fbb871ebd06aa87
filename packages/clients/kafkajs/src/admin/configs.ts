/**
 * Configurations of topics and brokers.
 */
import type { ConfigSource as SourceName } from '@skarab/client';
import {
  CONFIG_SOURCES,
  describeConfigs as describeThem,
  errorIn,
  type Outcomes,
  requestFromOwners,
  resourceName,
} from '@skarab/client/admin';
import { alterConfigsApi, newAlterConfigsRequest } from '@skarab/protocol';
import { ensure } from '../checks.ts';
import { type AdminAccess, resultsOf } from './admin-access.ts';
import { ConfigResourceTypes, type ConfigSource } from './constants.ts';
import type { IResourceConfigEntry } from './topics.ts';

interface Resource {
  type: ConfigResourceTypes;
  name: string;
}

/** A resource whose configurations `describeConfigs` returns. */
export interface ResourceConfigQuery extends Resource {
  /** The names of the configurations to describe. Default: all. */
  configNames?: string[];
}

/** A resource with the configurations that `alterConfigs` sets. They replace all of its earlier configurations. */
export interface IResourceConfig extends Resource {
  configEntries: IResourceConfigEntry[];
}

/** The value that a configuration has in one source, such as the topic or the broker's file. */
export interface ConfigSynonyms {
  configName: string;
  /** The value, or null if there is none. The kafkajs type omits null, and so does this type. */
  configValue: string;
  configSource: ConfigSource;
}

/** One configuration of a resource, with the value that is in effect. */
export interface ConfigEntries {
  configName: string;
  /** The value, or null if there is none. The kafkajs type omits null, and so does this type. */
  configValue: string;
  isDefault: boolean;
  configSource: ConfigSource;
  isSensitive: boolean;
  readOnly: boolean;
  configSynonyms: ConfigSynonyms[];
}

/** The result of `describeConfigs`. */
export interface DescribeConfigResponse {
  resources: {
    configEntries: ConfigEntries[];
    errorCode: number;
    errorMessage: string;
    resourceName: string;
    resourceType: ConfigResourceTypes;
  }[];
  throttleTime?: number;
}

type ResourceType = Exclude<keyof typeof ConfigResourceTypes, 'UNKNOWN'>;

/** Validates the resources, and returns them with each numeric type replaced by its name. */
function checked<Some extends Resource>(resources: readonly Some[]): (Omit<Some, 'type'> & { type: ResourceType })[] {
  ensure(Array.isArray(resources), `Invalid resources array ${resources}`);
  ensure(resources.length > 0, 'Resources array cannot be empty');
  const types = Object.keys(ConfigResourceTypes) as ResourceType[];
  const named = resources.map((resource: Some) => {
    const type = types.find((name) => ConfigResourceTypes[name] === resource?.type);
    ensure(type, `Invalid resource type ${resource?.type}: ${JSON.stringify(resource)}`);
    return { ...resource, type };
  });
  for (const one of resources)
    ensure(one.name && typeof one.name === 'string', `Invalid resource name ${one.name}: ${JSON.stringify(one)}`);
  return named;
}

export async function describeConfigs(
  access: AdminAccess,
  {
    resources,
    includeSynonyms = false,
  }: { readonly resources: ResourceConfigQuery[]; readonly includeSynonyms?: boolean },
): Promise<DescribeConfigResponse> {
  const queries = checked(resources).map(({ type, name, configNames }) => {
    return { type, name, configs: configNames?.length ? configNames : undefined };
  });
  for (const one of resources)
    ensure(
      Array.isArray(one.configNames ?? []),
      `Invalid resource configNames ${one.configNames}: ${JSON.stringify(one)}`,
    );

  const described = resultsOf(await describeThem(await access.open(), queries, { includeSynonyms }));

  return {
    resources: described.map(({ type, name: resourceName, configs }) => ({
      errorCode: 0,
      errorMessage: '',
      resourceName,
      resourceType: ConfigResourceTypes[type as ResourceType],
      configEntries: configs.map(({ name, value, isReadOnly: readOnly, source, isSensitive, synonyms = [] }) => ({
        configName: name,
        configValue: value!,
        readOnly,
        isSensitive,
        configSource: sourceOf(source),
        isDefault: source === 'DEFAULT_CONFIG',
        configSynonyms: synonyms.map((synonym) => {
          return { configName: synonym.name, configValue: synonym.value!, configSource: sourceOf(synonym.source) };
        }),
      })),
    })),
  };
}

const sourceOf = (name: SourceName): ConfigSource => CONFIG_SOURCES.indexOf(name) as ConfigSource;

/**
 * Replaces all configurations of the resources, with the legacy AlterConfigs request. Java's admin client no longer has
 * such a call.
 */
export async function alterConfigs(
  access: AdminAccess,
  { resources, validateOnly = false }: { readonly resources: IResourceConfig[]; readonly validateOnly?: boolean },
): Promise<object> {
  const changes = checked(resources);
  for (const one of resources)
    ensure(
      Array.isArray(one.configEntries),
      `Invalid resource configEntries ${one.configEntries}: ${JSON.stringify(one)}`,
    );

  for (const one of resources) {
    const areTexts = one.configEntries.every(
      (entry) => typeof entry?.name === 'string' && typeof entry.value === 'string',
    );
    ensure(areTexts, `Invalid resource config value: ${JSON.stringify(one)}`);
  }

  const outcomes: Outcomes<true> = await requestFromOwners(await access.open(), changes, async (send, those) => {
    const wanted = those.map(({ type, name, configEntries }) => {
      return { resourceType: ConfigResourceTypes[type], resourceName: name, configs: configEntries };
    });
    const { responses } = await send(alterConfigsApi, newAlterConfigsRequest({ resources: wanted, validateOnly }));
    return responses.map((result, i) => [resourceName(those[i]!), errorIn(result) ?? true]);
  });

  resultsOf(outcomes);
  return {
    resources: resources.map(({ type: resourceType, name }) => {
      return { errorCode: 0, errorMessage: null, resourceType, resourceName: name };
    }),
  };
}
