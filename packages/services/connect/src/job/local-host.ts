/** Runs plugins in the current thread. */
import { messageOf } from '@skarab/base';
import {
  type Plugin,
  type Properties,
  readSettings,
  type SinkConnector,
  type SourceConnector,
} from '@skarab/connector';
import { ConnectError } from '../core/connect-error.ts';
import {
  commonConfig,
  MAX_TASKS,
  ownConfig,
  type PluginUse,
  sinkConfig,
  sourceConfig,
} from '../core/connector-config.ts';
import { ignoredSettings, misspelledSettings } from '../core/ignored-settings.ts';
import { isTask } from '../core/job.ts';
import { type CatalogueEntry, CONNECTOR_TYPES, requirePluginCode } from '../core/plugin-catalogue.ts';
import type { Failure } from '../core/restart-policy.ts';
import { checkConfig } from '../core/validation.ts';
import { type Validation, ValidationReport } from '../core/validation-report.ts';
import { clientErrors } from './client-errors.ts';
import type { JobSpec, MetricSample, OffsetChanges, PluginHost, WorkerLink } from './job-contract.ts';
import { JobScope } from './job-scope.ts';
import { runSinkTask } from './sink-task.ts';
import { runSourceTask } from './source-task.ts';
import type { WorkerContext } from './worker-context.ts';

type AnyConnector = SourceConnector | SinkConnector;

export class LocalHost implements PluginHost {
  readonly #scope: JobScope;

  constructor(spec: JobSpec, workerContext: WorkerContext, link: WorkerLink) {
    this.#scope = new JobScope(spec, workerContext, link);
  }

  async run(): Promise<Failure | undefined> {
    const scope = this.#scope;
    await this.#run().catch(scope.fail);
    // Limit the wait: a failed plugin may also hang in `close`, and that must not delay reporting its failure.
    const late = Promise.withResolvers<void>();
    const timer = scope.clock.after(scope.spec.worker.settings.stopTimeoutMs, late.resolve);
    await Promise.race([scope.release(), late.promise]);
    timer.cancel();
    return scope.failure;
  }

  setPaused(isPaused: boolean): void {
    this.#scope.setPaused(isPaused);
  }

  stop(): void {
    this.#scope.stop();
  }

  async metrics(): Promise<readonly MetricSample[]> {
    return this.#scope.samples();
  }

  async validate(stored: Properties): Promise<Validation> {
    const scope = this.#scope;
    const { config, worker } = scope.spec;
    const connector = this.#entry();
    const report = new ValidationReport(stored, config);
    const instantiate = (plugin: Plugin, use: PluginUse): void => this.#instantiate(plugin, use);
    checkConfig({ config, connector, worker, plugins: scope.plugins, report, instantiate, clientErrors });
    const plugin = requirePluginCode<AnyConnector>(connector);
    if (isReadable(plugin, config))
      try {
        for (const { setting, message } of (await plugin.validate?.(scope.connectorContext(plugin))) ?? [])
          report.addError(setting, message);
      } catch (error) {
        report.addError((error as { option?: string }).option ?? 'connector.class', messageOf(error));
      }
    return report.result(stored['connector.class']!, scope.redact);
  }

  async checkOffsets(changes: OffsetChanges): Promise<boolean> {
    const scope = this.#scope;
    try {
      const plugin = requirePluginCode<AnyConnector>(this.#entry());
      return (await plugin.alterOffsets?.(scope.connectorContext(plugin), changes as never)) ?? false;
    } catch (error) {
      throw new ConnectError(500, scope.redact(messageOf(error)));
    }
  }

  dispose(): Promise<void> {
    return this.#scope.dispose();
  }

  #entry(): CatalogueEntry {
    const { plugins, spec } = this.#scope;
    return plugins.require('connector.class', spec.config['connector.class'] ?? '', CONNECTOR_TYPES);
  }

  async #run(): Promise<void> {
    const scope = this.#scope;
    const plugin = requirePluginCode<AnyConnector>(this.#entry());
    if (!isTask(scope.spec.job)) await runConnector(scope, plugin);
    else await (plugin.kind === 'source' ? runSourceTask(scope, plugin) : runSinkTask(scope, plugin));
  }

  #instantiate(plugin: Plugin, { properties, type, setting }: PluginUse): void {
    const context = this.#scope.pluginContext(plugin, properties);
    if (plugin.kind === 'transformation' || plugin.kind === 'predicate') plugin.create(context);
    else if (plugin.kind === 'converter' && type === 'header_converter') plugin.createForHeaders!(context);
    else if (plugin.kind === 'converter')
      Promise.resolve(plugin.create!(context, setting === 'key.converter').close?.()).catch(() => {});
  }
}

async function runConnector(scope: JobScope, plugin: AnyConnector): Promise<void> {
  const { config, job, worker } = scope.spec;
  const declared = Object.keys({
    ...ownConfig,
    ...(plugin.kind === 'sink' ? sinkConfig : sourceConfig),
    ...plugin.settings,
  });
  for (const sentence of [...ignoredSettings(config, worker.properties), ...misspelledSettings(config, declared)])
    scope.logger.warn({}, sentence);
  const { 'tasks.max': maxTasks, 'tasks.max.enforce': isEnforced } = readSettings(commonConfig, config);
  const context = scope.connectorContext(plugin);

  const count = plugin.kind === 'source' ? 1 : maxTasks;
  const lists = plugin.tasks?.(context, maxTasks) ?? [Array.from({ length: count }, () => config)];
  const { topics, 'topics.regex': pattern } = config;
  const added = {
    'task.class': plugin.taskClass ?? plugin.className,
    ...(topics !== undefined && { topics }),
    ...(pattern !== undefined && { 'topics.regex': pattern }),
  };
  scope.link.onStarted();

  for await (const tasks of lists) {
    if (scope.signal.aborted) return;
    if (tasks.length > MAX_TASKS)
      throw new RangeError(`A connector may have at most ${MAX_TASKS} tasks. Lower tasks.max.`);
    if (isEnforced && tasks.length > maxTasks)
      throw new RangeError(
        `The connector ${job.connector} has generated ${tasks.length} tasks, which is greater than ${maxTasks}, the maximum number of tasks it is configured to create. Raise tasks.max, or set tasks.max.enforce=false.`,
      );
    await scope.link.publishTasks(tasks.map((task) => ({ ...task, ...added })));
  }

  await scope.stopping;
}

function isReadable({ settings }: AnyConnector, config: Properties): boolean {
  try {
    readSettings(settings, config);
    return true;
  } catch {
    return false;
  }
}
