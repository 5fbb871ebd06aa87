/** Manages connectors through the Kafka Connect REST API. */
import { InvalidResourceError, type Notice } from '../core/conditions.ts';
import {
  type Connector,
  type ConnectorStatus,
  decideAutoRestart,
  findConnectorProblem,
  hasConfig,
} from '../core/connect/connector.ts';
import type { AutoRestart } from '../core/connect/resources.ts';
import { CONFIG_MAP } from '../core/kinds.ts';
import type { KubeObject, StringMap } from '../core/objects.ts';
import type { ReconcileContext } from '../host/controller.ts';

const STATE_CALLS = { RUNNING: 'resume', PAUSED: 'pause', STOPPED: 'stop' };
const MAX_REMEMBERED = 10_000;
/**
 * Maps each connector URL to the configuration that this operator instance last sent. Workers mask secrets in their
 * responses, so a configuration with secrets is sent again if it has no entry here.
 */
const written = new WeakMap<object, Map<string, StringMap>>();

export interface ConnectorResult {
  readonly status: ConnectorStatus | undefined;
  readonly problem: Notice | undefined;
  readonly autoRestart: AutoRestart | undefined;
}

const pathOf = (name: string): string => `/connectors/${encodeURIComponent(name)}`;

export class ConnectApi {
  readonly #url: string;
  readonly #context: ReconcileContext;
  readonly #written: Map<string, StringMap>;

  constructor(url: string, context: ReconcileContext) {
    this.#url = url;
    this.#context = context;
    this.#written = written.get(context.objects) ?? new Map();
    written.set(context.objects, this.#written);
  }

  async plugins(): Promise<unknown> {
    return this.#call('GET', '/connector-plugins');
  }

  async names(): Promise<string[]> {
    return (await this.#call<string[]>('GET', '/connectors')) ?? [];
  }

  async topicsOf(name: string): Promise<string[] | undefined> {
    return (await this.#call<Record<string, { topics: string[] }>>('GET', `${pathOf(name)}/topics`, undefined, 403))?.[
      name
    ]?.topics.sort();
  }

  /** Records that an earlier operator process has sent this configuration, so that the connector is not restarted. */
  assumeSent({ name, config }: Connector): void {
    if (this.#written.size < MAX_REMEMBERED) this.#written.set(this.#url + pathOf(name), config);
  }

  /** Deletes a connector. Kafka Connect keeps its offsets. */
  async delete(name: string): Promise<void> {
    await this.#call('DELETE', pathOf(name));
    this.#written.delete(this.#url + pathOf(name));
  }

  /**
   * Creates or updates a connector, and moves it to the desired state (running, paused or stopped). It also restarts
   * the connector if an automatic restart is due.
   */
  async apply(connector: Connector, former: AutoRestart | undefined): Promise<ConnectorResult> {
    const { name, state } = connector;
    const status = (await this.#configure(connector))
      ? undefined
      : await this.#call<ConnectorStatus>('GET', `${pathOf(name)}/status`);
    const problem = findConnectorProblem(connector, status);
    if (status === undefined) return { status, problem, autoRestart: former };
    const isSettled = Object.hasOwn(STATE_CALLS, status.connector.state);
    if (status.connector.state !== state && (isSettled || state === 'STOPPED'))
      await this.#call('PUT', `${pathOf(name)}/${STATE_CALLS[state]}`);
    const { isDue, next } = decideAutoRestart(connector, status, former, this.#context.clock.nowMs());
    if (isDue) await this.restart(name, 'includeTasks,onlyFailed');
    return { status, problem, autoRestart: next };
  }

  /**
   * Restarts a connector. `options` is the value of the restart annotation, and may contain `includeTasks` and
   * `onlyFailed`.
   */
  async restart(name: string, options: string): Promise<void> {
    const query = ['includeTasks', 'onlyFailed'].map((option) => `${option}=${options.includes(option)}`);
    await this.#call('POST', `${pathOf(name)}/restart?${query.join('&')}`);
  }

  async restartTask(name: string, task: string): Promise<void> {
    if (!/^\d+$/.test(task))
      throw new InvalidResourceError(`${task} is not the number of a task. Correct the annotation, or remove it.`);
    await this.#call('POST', `${pathOf(name)}/tasks/${task}/restart`);
  }

  /**
   * Lists, alters or resets the offsets of a connector. `key` is the ConfigMap key that holds the offsets.
   *
   * @throws InvalidResourceError
   */
  async offsets(command: string, { name, spec, state }: Connector, key: string, owner: KubeObject): Promise<void> {
    const { objects, namespace } = this.#context;
    const path = `${pathOf(name)}/offsets`;
    if (command === 'list') {
      const target = spec.listOffsets?.toConfigMap.name;
      if (target === undefined)
        throw new InvalidResourceError('Name a ConfigMap in listOffsets, to which the offsets can be written.');
      // Store the response unparsed, because JSON.parse would round 64-bit offsets.
      const data = {
        ...objects.get(CONFIG_MAP, namespace, target)?.data,
        [key]: (await this.#send('GET', path)) ?? '',
      };
      await objects.apply(CONFIG_MAP, { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: target }, data }, owner);
      return;
    }

    if (command !== 'alter' && command !== 'reset')
      throw new InvalidResourceError(`The offsets have no command ${command}. Use list, alter or reset.`);
    if (state !== 'STOPPED')
      throw new InvalidResourceError(
        `Set the state of the connector ${name} to stopped, so that its offsets can change.`,
      );
    if (command === 'reset') return void (await this.#send('DELETE', path));

    const source = spec.alterOffsets?.fromConfigMap.name;
    const text = source && (await objects.fetch(CONFIG_MAP, namespace, source))?.data?.[key];
    if (!text) throw new InvalidResourceError(`Name a ConfigMap in alterOffsets that has the key ${key}.`);
    await this.#send('PATCH', path, text);
  }

  /** Sends the connector configuration unless the worker already has it. Resolves with true if it was sent. */
  async #configure(connector: Connector): Promise<boolean> {
    const { name, config, state } = connector;
    const key = this.#url + pathOf(name);
    const shown = await this.#call<StringMap>('GET', `${pathOf(name)}/config`);
    if (shown !== undefined && hasConfig(connector, shown, this.#written.get(key))) return false;
    if (shown === undefined) await this.#call('POST', '/connectors', { name, config, initial_state: state });
    else await this.#call('PUT', `${pathOf(name)}/config`, config);
    if (this.#written.size >= MAX_REMEMBERED) this.#written.delete(this.#written.keys().next().value!);
    this.#written.set(key, config);
    return true;
  }

  async #call<Result>(method: string, path: string, body?: object, absent?: number): Promise<Result | undefined> {
    const text = await this.#send(method, path, body && JSON.stringify(body), absent);
    return text ? JSON.parse(text) : undefined;
  }

  /** Sends a request and resolves with the response body, or with undefined if the status is 404 or equals `absent`. */
  async #send(method: string, path: string, body?: string, absent?: number): Promise<string | undefined> {
    const { request, signal } = this.#context;
    const response = await request(this.#url + path, {
      method,
      body,
      headers: { 'content-type': 'application/json' },
      signal,
    });
    if (response.ok) return response.text();
    if (response.status === 404 || response.status === absent) return undefined;
    const [, message = ''] = /"message":\s*("(?:[^"\\]|\\.)*")/.exec(response.text()) ?? [];
    throw new Error(
      `The Kafka Connect worker rejected ${method} ${path} with status ${response.status}: ${message && JSON.parse(message).slice(0, 1000)}`,
    );
  }
}
