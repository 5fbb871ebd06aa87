/** Compares a connector with what its worker reports. */
import { InvalidResourceError, type Notice } from '../conditions.ts';
import { toConfigStrings } from '../config-values.ts';
import { formatTimestamp, isSame, type StringMap } from '../objects.ts';
import type { AutoRestart, ConnectorSpec } from './resources.ts';

export interface Connector {
  readonly name: string;
  readonly spec: ConnectorSpec;
  /** The connector configuration in the form that the Kafka Connect REST API expects. */
  readonly config: StringMap;
  readonly state: 'RUNNING' | 'PAUSED' | 'STOPPED';
}

interface JobStatus {
  readonly state: string;
  readonly trace?: string;
}

/** The response to `GET /connectors/NAME/status`. */
export interface ConnectorStatus {
  readonly name: string;
  readonly connector: JobStatus;
  readonly tasks: readonly (JobStatus & { readonly id: number })[];
}

/** What a worker shows in place of a secret. */
const MASK = '[hidden]';

/**
 * Builds the desired connector from its spec.
 *
 * @throws InvalidResourceError
 */
export function buildConnector(name: string, spec: ConnectorSpec = {}): Connector {
  if (!spec.class) throw new InvalidResourceError('The connector needs spec.class.');
  const config = {
    ...toConfigStrings(spec.config),
    name,
    'connector.class': spec.class,
    ...(spec.tasksMax !== undefined && { 'tasks.max': String(spec.tasksMax) }),
  };
  return { name, spec, config, state: (spec.state ?? 'running').toUpperCase() as Connector['state'] };
}

/**
 * Whether the worker has the desired configuration. `shown` is the configuration that the worker reports, with its
 * secrets masked. The secrets are therefore taken from `written`, the configuration that this operator has last sent.
 */
export function hasConfig({ config }: Connector, shown: StringMap, written: StringMap | undefined): boolean {
  const unmasked = Object.entries(shown).map(([name, value]) => [name, value === MASK ? written?.[name] : value]);
  return Object.keys(shown).length === Object.keys(config).length && isSame(Object.fromEntries(unmasked), config);
}

const failureOf = ({ connector, tasks }: ConnectorStatus) =>
  [connector, ...tasks].find(({ state }) => state === 'FAILED');

/** Returns why a connector is not ready. */
export function findConnectorProblem(
  { name, state }: Connector,
  status: ConnectorStatus | undefined,
): Notice | undefined {
  const failure = status && failureOf(status);
  if (failure !== undefined) {
    const who = 'id' in failure ? `Task ${failure.id} of the connector` : 'The connector';
    return {
      reason: 'ConnectorFailed',
      message: `${who} ${name} has failed: ${failure.trace?.split('\n')[0]?.slice(0, 500)}`,
    };
  }
  if (status !== undefined && [status.connector, ...status.tasks].every((job) => job.state === state)) return undefined;
  return { reason: 'ConnectorState', message: `Waiting for the connector ${name} and its tasks to be ${state}.` };
}

/**
 * Decides whether a failed connector is restarted now. It uses Strimzi's backoff: after n restarts, the next one waits
 * n² + n minutes, at most an hour. The count is reset if the connector is healthy when that time has passed.
 */
export function decideAutoRestart(
  { name, spec }: Connector,
  status: ConnectorStatus,
  former: AutoRestart | undefined,
  nowMs: number,
): { isDue: boolean; next: AutoRestart | undefined } {
  if (spec.autoRestart === undefined || spec.autoRestart.enabled === false) return { isDue: false, next: undefined };
  const count = former?.count ?? 0;
  const hasWaited =
    former === undefined ||
    nowMs - Date.parse(former.lastRestartTimestamp) >= Math.min(count * count + count, 60) * 60_000;
  if (failureOf(status) === undefined) return { isDue: false, next: hasWaited ? undefined : former };
  if (!hasWaited || count >= (spec.autoRestart.maxRestarts ?? Number.POSITIVE_INFINITY))
    return { isDue: false, next: former };
  return { isDue: true, next: { connectorName: name, count: count + 1, lastRestartTimestamp: formatTimestamp(nowMs) } };
}
