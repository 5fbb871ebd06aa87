/** Creates plugin contexts for tests, like the contexts that a worker would provide. */
import {
  type Clock,
  ConfigError,
  foregroundClock,
  type Logger,
  type Random,
  StateError,
  seededRandom,
  silentLogger,
} from '@skarab/base';
import type { Kafka } from '@skarab/client';
import type {
  Connector,
  ConnectorContext,
  PluginContext,
  PluginIdentity,
  Problem,
  Sample,
} from '../contract/plugin.ts';
import { type PluginSettings, type Properties, readSettings } from '../settings/setting.ts';

/** The clock, logger and other dependencies that a plugin gets in a test. */
export interface KitOptions {
  /** The source of time and timers. Default: the system's clock. */
  readonly clock?: Clock;
  /** The source of randomness. Default: the same numbers in every run. */
  readonly random?: Random;
  /** Receives the plugin's log messages. Default: no logs. */
  readonly logger?: Logger;
  /**
   * Creates the Kafka clients that a connector asks for, such as `(properties) => Kafka.fromProperties(properties)`. By
   * default, asking for a client throws.
   */
  readonly kafka?: (properties: Properties) => Kafka;
}

/** The functions that read the metrics of a plugin, by name. */
export type MetricReaders = Map<string, () => number | Iterable<Sample>>;

/** The current stalls that a plugin has reported, by cause. */
export type ReportedStalls = Map<string, { readonly reason: string; readonly state: 'RUNNING' | 'FAILED' }>;

/**
 * Returns the context for a transform, a predicate or a converter.
 *
 * @throws ConfigError
 * @example
 * const transform = upperCase.create(pluginContext(upperCase, { field: 'name' }));
 */
export function pluginContext<Table extends PluginSettings>(
  plugin: PluginIdentity<Table>,
  properties: Properties,
  { clock = foregroundClock, logger = silentLogger }: KitOptions = {},
): PluginContext<Table> {
  return { settings: readSettings(plugin.settings, properties), properties, clock, logger };
}

export function connectorContext<Table extends PluginSettings>(
  connector: Connector<Table>,
  properties: Properties,
  options: KitOptions,
  signal: AbortSignal,
  metrics: MetricReaders = new Map(),
  stalls: ReportedStalls = new Map(),
): ConnectorContext<Table> {
  const add = (name: string, _: string, read: () => number | Iterable<Sample>): void => void metrics.set(name, read);
  return {
    ...pluginContext(connector, properties, options),
    name: properties['name'] ?? 'test',
    signal,
    random: options.random ?? seededRandom(1),
    metrics: { gauge: add, counter: add },
    resolveFile: (path) => path,
    dataDirectory: undefined,
    checkUrl: () => {},
    reportStall: (cause, reason, state = 'RUNNING') =>
      void (reason === undefined ? stalls.delete(cause) : stalls.set(cause, { reason, state })),
    kafka: options.kafka ?? withoutKafka,
  };
}

function withoutKafka(): never {
  throw new StateError(
    'The connector uses Kafka; pass the option kafka: (properties) => Kafka.fromProperties(properties)',
  );
}

/** Validates a configuration as the REST API does, and returns its problems. */
export async function validateConnector<Table extends PluginSettings>(
  connector: Connector<Table>,
  properties: Properties,
  options: KitOptions = {},
): Promise<readonly Problem[]> {
  const problems = Object.entries(connector.settings).flatMap(([setting, declared]) => {
    try {
      declared.read(setting, properties[setting]);
      return [];
    } catch (error) {
      if (error instanceof ConfigError) return [{ setting, message: error.message }];
      throw error;
    }
  });
  if (problems.length > 0) return problems;
  return (
    (await connector.validate?.(connectorContext(connector, properties, options, new AbortController().signal))) ?? []
  );
}
