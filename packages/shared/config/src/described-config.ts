/**
 * The entries of a DescribeConfigs response. Their fields have the names of the generated message, so that handlers can
 * use them directly.
 *
 * Source: ConfigHelper, DescribeConfigsResponse.
 */
import type { ConfigType } from './config-key.ts';

/** The source of a value. */
export const ConfigSource = {
  UNKNOWN: 0,
  TOPIC_CONFIG: 1,
  DYNAMIC_BROKER_CONFIG: 2,
  DYNAMIC_DEFAULT_BROKER_CONFIG: 3,
  STATIC_BROKER_CONFIG: 4,
  DEFAULT_CONFIG: 5,
  DYNAMIC_BROKER_LOGGER_CONFIG: 6,
  CLIENT_METRICS_CONFIG: 7,
  GROUP_CONFIG: 8,
} as const;

const typeIds: Readonly<Record<ConfigType, number>> = {
  BOOLEAN: 1,
  STRING: 2,
  INT: 3,
  SHORT: 4,
  LONG: 5,
  DOUBLE: 6,
  LIST: 7,
  CLASS: 8,
  PASSWORD: 9,
};

/** Returns the ID of a type in the protocol; 0 if unknown. */
function configTypeId(type: ConfigType | undefined): number {
  return type === undefined ? 0 : typeIds[type];
}

/** A source that provides, or could provide, the value. */
export interface DescribedSynonym {
  readonly name: string;
  readonly value: string | null;
  readonly source: number;
}

export interface DescribedConfig {
  readonly name: string;
  readonly value: string | null;
  readonly readOnly: boolean;
  readonly configSource: number;
  readonly isSensitive: boolean;
  /** The possible sources of the value, in order of precedence. The first one provides the value. */
  readonly synonyms: readonly DescribedSynonym[];
  readonly configType: number;
  /** Null if not requested, and for configurations that Kafka does not define. */
  readonly documentation: string | null;
}

export interface DescribeOptions {
  /** The configurations to describe. Null or an empty list selects all. */
  readonly names?: readonly string[] | null;
  readonly includeSynonyms?: boolean;
  /** Documentation by name, from `@skarab/config/documentation`. */
  readonly documentation?: ReadonlyMap<string, string> | undefined;
}

export function isRequested(name: string, { names }: DescribeOptions): boolean {
  return names === undefined || names === null || names.length === 0 || names.includes(name);
}

/** Builds an entry. The first synonym determines the source, and sensitive values are omitted. */
export function describedConfig(
  entry: {
    readonly name: string;
    readonly value: string | null;
    readonly type: ConfigType | undefined;
    readonly readOnly: boolean;
    readonly synonyms: readonly DescribedSynonym[];
  },
  options: DescribeOptions,
): DescribedConfig {
  const isSensitive = isSensitiveType(entry.type);
  return {
    name: entry.name,
    value: isSensitive ? null : entry.value,
    readOnly: entry.readOnly,
    configSource: entry.synonyms[0]?.source ?? ConfigSource.DEFAULT_CONFIG,
    isSensitive,
    synonyms: options.includeSynonyms === true ? entry.synonyms : [],
    configType: configTypeId(entry.type),
    documentation: options.documentation?.get(entry.name) ?? null,
  };
}

/** Returns whether values of this type must be hidden. That includes values of an unknown type, which may be secret. */
export function isSensitiveType(type: ConfigType | undefined): boolean {
  return type === undefined || type === 'PASSWORD';
}
