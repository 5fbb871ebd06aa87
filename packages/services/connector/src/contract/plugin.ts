/** The settings, metrics and context types that all kinds of plugins share. */
import type { Clock, Logger, Random } from '@skarab/base';
import type { Kafka } from '@skarab/client';
import type { PluginSettings, Properties, SettingsOf } from '../settings/setting.ts';

/** The names and settings of a plugin. */
export interface PluginIdentity<Table extends PluginSettings> {
  /**
   * The name that configurations use, such as `org.apache.kafka.connect.file.FileStreamSourceConnector`. A
   * configuration may also use just the part after the last dot.
   */
  readonly className: string;
  /** Additional names that select the plugin. */
  readonly aliases?: readonly string[];
  /** The version that the REST API shows. Default: the version of the plugin's package. */
  readonly version?: string;
  /** The plugin's settings, keyed by property name. */
  readonly settings: Table;
}

/** One value of a metric, with its labels. */
export type Sample = readonly [labels: Readonly<Record<string, string>>, value: number];

/**
 * Adds metrics to the worker's `/metrics`. The worker adds the labels `connector` and `task`, and removes the metrics
 * when that connector or task stops.
 */
export interface PluginMetrics {
  /** Registers a gauge. `read` is called on each scrape. */
  gauge(name: string, help: string, read: () => number | Iterable<Sample>): void;
  /** Registers a counter, whose name should end in `_total`. `read` is called on each scrape. */
  counter(name: string, help: string, read: () => number | Iterable<Sample>): void;
}

/** The context that every plugin receives. */
export interface PluginContext<Table extends PluginSettings> {
  /** The parsed and checked settings, with defaults. */
  readonly settings: SettingsOf<Table>;
  /**
   * The raw configuration, with placeholders resolved. For a converter, transform or predicate, the prefix is removed
   * from the names. It may contain secrets.
   */
  readonly properties: Properties;
  /** Writes to the worker's log. */
  readonly logger: Logger;
  /** The source of time and timers. A test can replace it. */
  readonly clock: Clock;
}

/**
 * The context that a connector and each of its tasks receive. The connector and its tasks may run in different threads
 * and on different machines, so they share no state.
 */
export interface ConnectorContext<Table extends PluginSettings> extends PluginContext<Table> {
  /** The name of the connector. */
  readonly name: string;
  /** Aborts when the connector or task must stop. Pass it to everything that the plugin waits for. */
  readonly signal: AbortSignal;
  /** The source of randomness. A test can replace it. */
  readonly random: Random;
  /** The metrics of this connector or task. */
  readonly metrics: PluginMetrics;
  /**
   * Creates a Kafka client from Java-style client properties, for connectors whose external system is Kafka.
   *
   * @throws ConfigError
   */
  kafka(properties: Properties): Kafka;
  /**
   * Returns the path to open for a file that a setting names, with its symbolic links resolved. Call it each time
   * before you open the file.
   *
   * @throws ConfigError if the worker's `connector.allowed.paths` does not cover it.
   */
  resolveFile(path: string): string;
  /** The worker's `connector.data.dir`, for files that the configuration gives no place. It may not exist yet. */
  readonly dataDirectory: string | undefined;
  /**
   * Checks an address that the worker cannot see in the configuration, such as one that a server has sent, or one that
   * will get the worker's own cloud credentials. The error names `setting`.
   *
   * @throws ConfigError if the worker's `connector.allowed.urls` does not cover it.
   */
  checkUrl(setting: string, url: string, getsWorkerCredentials?: boolean): void;
  /**
   * Reports that some or all of the work makes no progress, or that the copy is incomplete. The status shows `reason`
   * as its trace until a call with the same `cause` and an undefined reason. The rest of the work continues.
   *
   * `cause` is a fixed word, such as `publication`, and becomes the label of a metric. Pass the state `FAILED` if the
   * stall cannot end without an operator.
   */
  reportStall(cause: string, reason: string | undefined, state?: 'RUNNING' | 'FAILED'): void;
}

/** A validation error for one setting. */
export interface Problem {
  /** The name of the setting that must change. */
  readonly setting: string;
  /** A message that says what is wrong and what is allowed. It must not quote secrets. */
  readonly message: string;
}

/** What sources and sinks have in common. */
export interface Connector<Table extends PluginSettings> extends PluginIdentity<Table> {
  /**
   * The value of `task.class` in task configurations. It is needed only for a connector that also exists for the JVM.
   */
  readonly taskClass?: string;
  /**
   * Whether a task blocks its thread for long, so that a built-in connector needs a thread for each task. Plugins from
   * `plugin.path` always get one. Default: false.
   */
  readonly needsThread?: boolean;
  /**
   * Validates rules that involve several settings, and may test the connection. It is called only if each setting is
   * valid on its own.
   */
  validate?(context: ConnectorContext<Table>): readonly Problem[] | Promise<readonly Problem[]>;
  /**
   * Yields the task configurations, at most `maxTasks` of them, and yields a new list whenever the work changes. It
   * runs on one worker until the signal aborts. Default: one task for a source and `maxTasks` for a sink, each with the
   * connector's configuration.
   */
  tasks?(
    context: ConnectorContext<Table>,
    maxTasks: number,
  ): Iterable<readonly Properties[]> | AsyncIterable<readonly Properties[]>;
}
