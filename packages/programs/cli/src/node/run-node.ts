/**
 * Runs a node in the foreground for every command that needs one: starts it, waits for a signal or a failure, and stops
 * it.
 *
 * Scripts wait for the line `[KafkaRaftServer nodeId=N] Kafka Server started`, and Testcontainers for
 * `Transitioning from RECOVERY to RUNNING`, so both are logged only once the node accepts requests.
 */
import { KAFKA_VERSION, type Logger, logSlowPaths } from '@skarab/base';
import { type BrokerConfig, ConfigResourceType, defaultConfigText, isSensitiveConfig } from '@skarab/config';
import manifest from '../../package.json' with { type: 'json' };
import type { ServiceManager } from '../systemd/service-manager.ts';
import type { RunningNode, StartNode, StartNodeOptions } from './running-node.ts';
import { handleUncaughtErrors } from './uncaught-errors.ts';

export interface RunNodeOptions extends Omit<StartNodeOptions, 'signal'> {
  readonly config: BrokerConfig;
  readonly logger: Logger;
  readonly startNode: StartNode;
  /** Resolves with the signal that asks the node to stop. */
  readonly endRequested: Promise<string>;
  /** Registers a listener for SIGHUP, on which the node reads its certificates again. Default: none. */
  readonly onHangup?: (listener: () => void) => void;
  /** The service manager (systemd) to notify when the node is ready and when it stops. Default: none. */
  readonly service?: ServiceManager | undefined;
  /** Reports a failed start. Default: an error in the log. */
  readonly onStartFailed?: (error: unknown) => void;
  /**
   * Work to do while the node runs. When the task resolves, the node stops, and the task's result becomes the exit
   * code. The task must not reject. By default, the node runs until `endRequested` resolves.
   */
  readonly task?: (node: RunningNode) => Promise<number>;
}

/**
 * Runs a node until it stops. Resolves with the exit code: 0 after a requested shutdown, 1 after a failure, which is
 * logged.
 */
export async function runNode(options: RunNodeOptions): Promise<number> {
  const { config, endRequested, onStartFailed, service, task } = options;
  const log = options.logger.child({ component: 'kafka.server.KafkaRaftServer' });
  const ident = `[KafkaRaftServer nodeId=${config.nodeId}]`;
  const roles = [...config.processRoles].join(',');
  log.info(
    { version: manifest.version, node: process.version, roles, ...settingsOf(config) },
    `${ident} starting Skarab, which replaces Kafka ${KAFKA_VERSION}`,
  );

  for (const { name, reason } of config.inertConfigs) log.warn({ name }, `${ident} ${name} has no effect: ${reason}`);
  for (const name of config.unknownNames) log.warn({ name }, `${ident} ${name} is not a known configuration`);
  service?.starting();
  using _slowPaths = logSlowPaths(log);
  using faults = handleUncaughtErrors(log, 'node');
  const failed = faults.fatal.then((fault) => Promise.reject(fault));
  failed.catch(() => {});

  const end = new AbortController();
  const ended = endRequested.then((signal) => {
    log.info({}, `Terminating process due to signal ${signal}`);
    service?.stopping();
    end.abort();
  });
  let node: RunningNode;

  try {
    const starting = start(options, end.signal);
    options.onHangup?.(() => void starting.then((started) => started.reloadCertificates()).catch(() => {}));
    node = await Promise.race([starting, failed]);
  } catch (error) {
    if (end.signal.aborted) return 0;
    if (onStartFailed === undefined) log.error({ error }, 'Exiting Kafka due to fatal exception during startup.');
    else onStartFailed(error);
    return 1;
  }

  if (config.processRoles.has('broker'))
    log.info({}, `${ident} The broker has been unfenced. Transitioning from RECOVERY to RUNNING.`);
  log.info({}, `${ident} Kafka Server started`);
  service?.ready(
    node.bootstrapServers === '' ? 'Serving as a controller' : `Serving clients at ${node.bootstrapServers}`,
  );

  const done = task === undefined ? ended.then(() => 0) : task(node);
  let code: number;
  try {
    code = await Promise.race([done, node.ended.then(() => 0), failed]);
    // Stop waiting for the shutdown if the node fails. A node that has lost its disk could wait for its controller
    // forever.
    await Promise.race([node.stop(), node.ended, failed]);
  } catch (error) {
    // Exit without a clean shutdown, which would take long on a failed node and might fail as well. Acknowledged
    // records survive, as after kill -9.
    log.error({ error }, 'Exiting Kafka due to a fatal error.');
    return 1;
  }

  log.info({}, `${ident} Kafka Server stopped`);
  return code;
}

/** Returns the settings that differ from their defaults, without secrets. */
function settingsOf({ originals }: BrokerConfig): Record<string, string> {
  const { BROKER } = ConfigResourceType;
  // Leave out `broker.id`, which only repeats `node.id`.
  const changed = [...originals].filter(
    ([name, value]) => name !== 'broker.id' && value !== defaultConfigText(BROKER, name),
  );
  const isSecret = (name: string): boolean => isSensitiveConfig(BROKER, name.replace(/^listener\.name\.[^.]+\./, ''));
  return Object.fromEntries(changed.map(([name, value]) => [name, isSecret(name) ? '[hidden]' : value]));
}

function start(
  { config, logger, startNode, observability, clientMetricsUrl, topicsOnDemand = false }: RunNodeOptions,
  signal: AbortSignal,
): Promise<RunningNode> {
  const options = { signal, topicsOnDemand };
  return startNode(config, logger, {
    ...options,
    ...(observability !== undefined && { observability }),
    ...(clientMetricsUrl !== undefined && { clientMetricsUrl }),
  });
}
