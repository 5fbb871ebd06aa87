/** What all plugins have in common, and what the worker gives them. */
import type { Clock, Logger, Random } from '@skarab/base';
import type { Kafka } from '@skarab/client';
import type { PluginSettings, Properties, SettingsOf } from '../settings/setting.ts';

/** The names and settings of a plugin. */
export interface PluginIdentity<Table extends PluginSettings> {
  /** The name that configurations use, such as `org.apache.kafka.connect.file.FileStreamSourceConnector`. Its last part also works alone. */
  readonly className: string;
  /** Further names that select the plugin. */
  readonly aliases?: readonly string[];
  /** The version that the REST API shows. Default: that of the plugin's package. */
  readonly version?: string;
  /** The settings by their names in configurations. */
  readonly settings: Table;
}

/** One value of a metric, with its labels. */
export type Sample = readonly [labels: Readonly<Record<string, string>>, value: number];

/** Adds metrics to the worker's `/metrics`. The worker adds the labels `connector` and `task`, and removes the metrics when their owner stops. */
export interface PluginMetrics {
  /** Adds a value that rises and falls. `read` is called for each scrape. */
  gauge(name: string, help: string, read: () => number | Iterable<Sample>): void;
  /** Adds a value that only rises. Its name ends in `_total`. */
  counter(name: string, help: string, read: () => number | Iterable<Sample>): void;
}

/** What every plugin receives. */
export interface PluginContext<Table extends PluginSettings> {
  /** The parsed and checked settings, with defaults. */
  readonly settings: SettingsOf<Table>;
  /** The whole configuration, with placeholders replaced. For a converter, transform or predicate, the names lack its prefix. It may contain secrets. */
  readonly properties: Properties;
  /** Writes to the worker's log. */
  readonly logger: Logger;
  /** The time and timers. A test can replace them. */
  readonly clock: Clock;
}

/** What a connector and each of its tasks receive. They may run in different threads and on different machines, so they share no state. */
export interface ConnectorContext<Table extends PluginSettings> extends PluginContext<Table> {
  /** The name of the connector. */
  readonly name: string;
  /** Is aborted when the connector or task must stop. Every wait must then end. */
  readonly signal: AbortSignal;
  /** The source of randomness. A test can replace it. */
  readonly random: Random;
  /** The metrics of this connector or task. */
  readonly metrics: PluginMetrics;
  /** Returns a Kafka cluster from the properties of Java clients, for connectors whose other system is Kafka. Errors: `ConfigError`. */
  kafka(properties: Properties): Kafka;
  /**
   * Returns the path to open for a file that a setting names, with its symbolic links resolved. Call it each time before you open the file.
   *
   * @throws ConfigError if the worker's `connector.allowed.paths` does not cover it.
   */
  resolveFile(path: string): string;
}

/** A reason why a configuration cannot work. */
export interface Problem {
  /** The name of the setting that must change. */
  readonly setting: string;
  /** Says what is wrong and what is allowed. It must not quote secrets. */
  readonly message: string;
}

/** What sources and sinks have in common. */
export interface Connector<Table extends PluginSettings> extends PluginIdentity<Table> {
  /** The value of `task.class` in the configurations of tasks. Only a connector that also exists for the JVM needs it. */
  readonly taskClass?: string;
  /** Checks rules about several settings, and may try to connect. It is called only if each setting is valid by itself. */
  validate?(context: ConnectorContext<Table>): readonly Problem[] | Promise<readonly Problem[]>;
  /**
   * Divides the work into at most `maxTasks` configurations, and yields a new list whenever the work changes. It runs on one worker until the signal is aborted.
   * Default: a source has one task and a sink has `maxTasks`, each with the configuration of the connector.
   */
  tasks?(
    context: ConnectorContext<Table>,
    maxTasks: number,
  ): Iterable<readonly Properties[]> | AsyncIterable<readonly Properties[]>;
}
