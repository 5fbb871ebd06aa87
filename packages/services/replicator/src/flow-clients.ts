/** The clients with which the commands reach both clusters of a flow. */
import { ConfigError, silentLogger, systemClock } from '@skarab/base';
import { type Admin, Kafka } from '@skarab/client';
import { knownToClients } from '@skarab/connect';
import {
  checkpointSettings,
  createAdmin,
  createFilter,
  createReplicationPolicy,
  createTopicClassifier,
  type FollowerContext,
  sourceSettings,
} from '@skarab/connect-mirror/flow';
import { type Properties, readSettings, type SettingsOf } from '@skarab/connector';
import { connectorProperties, type Flow, isEnabled, nameOfFlow, workerProperties } from './core/flows.ts';
import { clientsOf, type FileOptions, mapFlows } from './replication-file.ts';

export interface FlowOptions extends FileOptions {
  /** The name of a flow, such as `A->B`. Default: the enabled flows of the file. */
  readonly flow?: string | undefined;
  /** Ends the work. It can be resumed by running it again. */
  readonly signal?: AbortSignal | undefined;
}

/** The default of `admin.timeout.ms` for commands, so that they report an unavailable cluster soon. */
const TIMEOUT_MS = '15000';

export class FlowClients implements AsyncDisposable {
  readonly flow: Flow;
  readonly name: string;
  readonly context: FollowerContext & { readonly settings: SettingsOf<typeof sourceSettings> };
  readonly groupSettings: SettingsOf<typeof checkpointSettings>;
  readonly worker: Properties;
  readonly policy: ReturnType<typeof createReplicationPolicy>;
  readonly source: Admin;
  readonly target: Admin;
  /** Whether the flow replicates a topic. Heartbeat topics do not count, because they change constantly. */
  readonly isTopic: (topic: string) => boolean;
  readonly isGroup: (group: string) => boolean;

  /** `file` has its placeholders resolved. */
  constructor(options: FlowOptions, flow: Flow, file: Properties) {
    const { clock = systemClock, logger = silentLogger, signal = new AbortController().signal } = options;
    const properties = { 'admin.timeout.ms': TIMEOUT_MS, ...connectorProperties(file, flow), name: 'command' };
    const settings = readSettings(sourceSettings, properties);
    const kafka = (given: Properties): Kafka => Kafka.fromProperties(knownToClients(given), clientsOf(options));
    const classify = createTopicClassifier(settings);

    this.flow = flow;
    this.name = nameOfFlow(flow);
    this.context = { properties, settings, kafka, clock, logger, signal, needsAccess: true };
    this.groupSettings = readSettings(checkpointSettings, properties);
    this.worker = workerProperties(file, flow);
    this.policy = createReplicationPolicy(settings);
    this.source = createAdmin(this.context, 'source', 'command');
    this.target = createAdmin(this.context, 'target', 'command');
    this.isTopic = (topic) => classify(topic) === 'copied' && !this.policy.isHeartbeats(topic);
    this.isGroup = createFilter(this.groupSettings.groups, this.groupSettings['groups.exclude']);
  }

  get isExactlyOnce(): boolean {
    return this.worker['exactly.once.source.support']?.trim().toLowerCase() === 'enabled';
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([this.source.close(), this.target.close()]);
  }
}

/**
 * Returns the enabled flows that the options select, each with a function that opens its clients.
 *
 * @throws ConfigError if there is none.
 */
export function selectFlows(options: FlowOptions): { readonly flow: Flow; open(): FlowClients }[] {
  const enabled = mapFlows(options, (flow, file) =>
    isEnabled(file, flow) ? [{ flow, open: () => new FlowClients(options, flow, file) }] : [],
  ).flat();
  const selected = enabled.filter(({ flow }) => (options.flow ?? nameOfFlow(flow)) === nameOfFlow(flow));
  if (selected.length > 0) return selected;

  const names = enabled.map(({ flow }) => nameOfFlow(flow)).join(', ');
  throw new ConfigError('enabled', null, '', names === '' ? 'No flow is enabled' : `The enabled flows are ${names}`);
}

/** @throws ConfigError unless the options select exactly one flow. */
export function openFlow(options: FlowOptions): FlowClients {
  const flows = selectFlows(options);
  if (flows.length === 1) return flows[0]!.open();
  const names = flows.map(({ flow }) => `'${nameOfFlow(flow)}'`).join(' or ');
  throw new ConfigError('flow', null, '', `The file has several flows. Choose one with --flow ${names}`);
}
