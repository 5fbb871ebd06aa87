/**
 * Runs a Kafka Connect worker in distributed mode and calls its REST API.
 *
 * Workers store their connectors and offsets in three topics of the broker under test, so that a restarted one
 * continues.
 */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { fileURLToPath } from 'node:url';
import { type KafkaJvm, writeProperties } from '../../harness/kafka-jvm/jvm.ts';
import { freePort } from '../../harness/ports.ts';
import { JavaProcess } from './java-process.ts';

/** The internal topics of the worker group `connect`. */
export const internalTopics = { config: 'connect-configs', offset: 'connect-offsets', status: 'connect-status' };

/** Broker configuration that detects a killed worker quickly. */
export const brokerProperties = { 'group.min.session.timeout.ms': '1000', 'offsets.topic.num.partitions': '2' };

const SESSION_TIMEOUT_MS = '5000';
const TIMEOUT_MS = 120_000;

export interface WorkerPlace {
  readonly jvm: KafkaJvm;
  readonly bootstrapServers: string;
  /** Directory of the properties file. */
  readonly directory: string;
}

interface Status {
  readonly connector: { readonly state: string };
  readonly tasks: readonly { readonly state: string }[];
}

export class ConnectWorker {
  readonly #process: JavaProcess;
  readonly #url: string;

  private constructor(process: JavaProcess, url: string) {
    this.#process = process;
    this.#url = url;
  }

  /** Starts a worker; resolves once it has joined its group and responds. */
  static async start(t: TestContext, { jvm, bootstrapServers, directory }: WorkerPlace): Promise<ConnectWorker> {
    const listener = `http://127.0.0.1:${await freePort()}`;

    const file = await writeProperties(join(directory, 'worker.properties'), {
      'bootstrap.servers': bootstrapServers,
      'group.id': 'connect',
      listeners: listener,
      'key.converter': 'org.apache.kafka.connect.storage.StringConverter',
      'value.converter': 'org.apache.kafka.connect.storage.StringConverter',
      'config.storage.topic': internalTopics.config,
      'config.storage.replication.factor': '1',
      'offset.storage.topic': internalTopics.offset,
      'offset.storage.replication.factor': '1',
      'offset.storage.partitions': '2',
      'status.storage.topic': internalTopics.status,
      'status.storage.replication.factor': '1',
      'status.storage.partitions': '2',
      'offset.flush.interval.ms': '500',
      'task.shutdown.graceful.timeout.ms': '20000',
      'session.timeout.ms': SESSION_TIMEOUT_MS,
      'heartbeat.interval.ms': '500',
      'consumer.session.timeout.ms': SESSION_TIMEOUT_MS,
      'consumer.heartbeat.interval.ms': '500',
      'scheduled.rebalance.max.delay.ms': '0',
      'exactly.once.source.support': 'enabled',
      'plugin.discovery': 'service_load',
    });

    const classes = await jvm.compile(fileURLToPath(new URL('java/StoppableWorker.java', import.meta.url)));
    const program = new JavaProcess(t, jvm, 'kafka-run-class', ['StoppableWorker', file], classes);
    const worker = new ConnectWorker(program, listener);
    await worker.until(async () => (await worker.#get('/connectors')) !== undefined, 'the worker responds');
    return worker;
  }

  /** Creates a connector and waits until its task is running. */
  async create(name: string, config: Readonly<Record<string, string>>): Promise<void> {
    await this.call('PUT', `/connectors/${name}/config`, config);
    await this.is(name, 'RUNNING', 1);
  }

  /** Waits until a connector and all its tasks are in a state. */
  is(name: string, state: string, tasks: number): Promise<void> {
    return this.until(async () => {
      const status = (await this.#get(`/connectors/${name}/status`)) as Status | undefined;
      if (status === undefined || status.tasks.length !== tasks) return false;
      return [status.connector, ...status.tasks].every((part) => part.state === state);
    }, `${name} is ${state}`);
  }

  /** Sends a request, retries while the worker is rebalancing, and returns the response text. */
  async call(method: string, path: string, body?: unknown): Promise<string> {
    let text = '';
    await this.until(async () => {
      const response = await fetch(this.#url + path, {
        method,
        headers: { 'content-type': 'application/json' },
        ...(body !== undefined && { body: JSON.stringify(body) }),
      });
      text = await response.text();
      if (response.status === 409 || response.status === 500) return false;
      assert.ok(response.ok, `${method} ${path}: ${response.status} ${text}`);
      return true;
    }, `${method} ${path} succeeds`);
    return text;
  }

  /**
   * Waits until a condition is true.
   *
   * @throws Error with the states of all connectors.
   */
  async until(holds: () => Promise<boolean>, what: string, withinMs = TIMEOUT_MS): Promise<void> {
    try {
      await this.#process.until(holds, what, withinMs);
    } catch (error) {
      throw new Error(JSON.stringify(await this.#get('/connectors?expand=status')), { cause: error });
    }
  }

  async stop(): Promise<void> {
    const code = await this.#process.finish();
    assert.equal(code, 0, this.#process.output);
  }

  kill(): Promise<void> {
    return this.#process.kill();
  }

  /** Returns undefined if the worker does not respond. */
  async #get(path: string): Promise<unknown> {
    try {
      const response = await fetch(this.#url + path, { signal: AbortSignal.timeout(5_000) });
      return response.ok ? await response.json() : undefined;
    } catch {
      return undefined;
    }
  }
}
