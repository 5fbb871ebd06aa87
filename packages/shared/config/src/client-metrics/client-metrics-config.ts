/**
 * Validates and describes the configurations of client metrics subscriptions (KIP-714).
 *
 * Source: ClientMetricsConfigs, ConfigHelper.createClientMetricsConfigEntry.
 */
import { JavaPattern } from '@skarab/base/java-regex';
import { ruleError } from '../broker/requirement.ts';
import {
  type ConfigProblem,
  catchConfigProblem,
  invalidRequest,
  isConfigProblem,
  withoutNulls,
} from '../config-problem.ts';
import { formatValue } from '../config-value.ts';
import {
  ConfigSource,
  type DescribedConfig,
  type DescribeOptions,
  describedConfig,
  isRequested,
} from '../described-config.ts';
import { clientMetricsConfigDef } from '../resource-defs.ts';

const minIntervalMs = 100;
const maxIntervalMs = 3_600_000;
const matchParameters: ReadonlySet<string> = new Set([
  'client_instance_id',
  'client_id',
  'client_software_name',
  'client_software_version',
  'client_source_address',
  'client_source_port',
]);

export interface ClientMetricsSubscription {
  /** Prefixes of metric names; `*` selects all metrics. */
  readonly metrics: readonly string[];
  readonly intervalMs: number;
  /**
   * Maps client attributes, such as `client_id`, to Java regular expressions. The subscription applies to a client if
   * each expression matches the whole value of its attribute.
   */
  readonly patterns: ReadonlyMap<string, string>;
}

/** Returns the problem with the subscription's new configurations; undefined if they are valid. */
export function validateClientMetricsConfigs(
  subscription: string,
  overrides: ReadonlyMap<string, string | null>,
): ConfigProblem | undefined {
  const configs = withoutNulls(overrides, 'client metrics');
  if (isConfigProblem(configs)) return configs;
  if (subscription === '') return invalidRequest("Subscription name can't be empty");

  for (const name of configs.keys()) {
    if (!clientMetricsConfigDef.has(name)) return invalidRequest(`Unknown client metrics configuration: ${name}`);
  }

  const malformed = catchConfigProblem(() => void clientMetricsConfigDef.parse(configs));
  if (malformed !== undefined) return malformed;

  const values = clientMetricsConfigDef.parse(configs);
  const intervalMs = Number(values.get('interval.ms'));
  if (intervalMs < minIntervalMs || intervalMs > maxIntervalMs) {
    return invalidRequest(
      `Invalid value ${intervalMs} for interval.ms, interval must be between 100 and 3600000 (1 hour)`,
    );
  }

  const match = values.get('match');
  return catchConfigProblem(() => {
    for (const pattern of Array.isArray(match) ? match : []) parsePattern(pattern);
  });
}

/**
 * Parses the configurations of a subscription.
 *
 * @throws ConfigError if a value is invalid. Validated configurations never cause this error.
 */
export function clientMetricsSubscription(configs: ReadonlyMap<string, string>): ClientMetricsSubscription {
  const values = clientMetricsConfigDef.parse(configs);
  const list = (name: string): readonly string[] => {
    const value = values.get(name);
    return Array.isArray(value) ? value : [];
  };
  return {
    metrics: list('metrics'),
    intervalMs: Number(values.get('interval.ms')),
    patterns: new Map(list('match').map(parsePattern)),
  };
}

/** @throws ConfigError if a value is invalid. Validated configurations never cause this error. */
export function describeClientMetrics(
  overrides: ReadonlyMap<string, string>,
  options: DescribeOptions = {},
): DescribedConfig[] {
  const values = clientMetricsConfigDef.parse(overrides);
  return clientMetricsConfigDef.keys
    .filter((key) => isRequested(key.name, options))
    .map((key) => {
      const value = formatValue(values.get(key.name) ?? null, key.type);
      const own = { name: key.name, value, source: ConfigSource.CLIENT_METRICS_CONFIG };
      const synonyms = overrides.has(key.name) ? [own] : [];
      return describedConfig({ name: key.name, value, type: key.type, readOnly: false, synonyms }, options);
    });
}

/**
 * Splits a pattern of the form `client_id=…` into attribute and expression.
 *
 * @throws ConfigError
 */
function parsePattern(pattern: string): [string, string] {
  // Java's split drops empty strings at the end: "client_id=" has only one part.
  const parts = pattern.replace(/=+$/, '').split('=');
  const [name = '', value = ''] = parts.map((part) => part.trim());
  const isValid = parts.length === 2 && matchParameters.has(name) && isPattern(value);
  if (!isValid) throw ruleError('match', `Illegal client matching pattern: ${pattern}`);
  return [name, value];
}

function isPattern(pattern: string): boolean {
  try {
    new JavaPattern(pattern);
    return true;
  } catch {
    return false;
  }
}
