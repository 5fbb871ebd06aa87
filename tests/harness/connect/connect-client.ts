/** Calls the REST API of Kafka Connect, for tests of either implementation. */
import assert from 'node:assert/strict';
import { until } from '../eventually.ts';

export interface RestResponse {
  readonly status: number;
  /** The parsed JSON, or undefined if the response has no body. */
  // biome-ignore lint/suspicious/noExplicitAny: tests compare responses of every shape.
  readonly body: any;
}

/**
 * Matches the errors with which a JVM worker responds 500 without applying the request: its leader has just left, or a
 * rebalance is about to start.
 */
const NOT_CARRIED_OUT = /forward REST request: .*Connection refused|a rebalance is expected/;

export class ConnectClient {
  readonly url: string;

  constructor(url: string) {
    this.url = url;
  }

  async request(method: string, path: string, body?: unknown): Promise<RestResponse> {
    const response = await fetch(`${this.url}${path}`, {
      method,
      ...(body !== undefined && { headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) }),
    });
    const text = await response.text();
    return { status: response.status, body: text === '' ? undefined : JSON.parse(text) };
  }

  /**
   * Sends a request, and repeats it while the group is rebalancing.
   *
   * @throws Error unless it succeeds.
   */
  async call(method: string, path: string, body?: unknown): Promise<RestResponse['body']> {
    const attempt = async (): Promise<RestResponse | false> => {
      const response = await this.request(method, path, body);
      if (response.status < 300) return response;
      const text = JSON.stringify(response.body);
      assert.ok(response.status === 409 || NOT_CARRIED_OUT.test(text), `${method} ${path}: ${response.status} ${text}`);
      return false;
    };
    return (await until(attempt, { what: `the worker to accept ${method} ${path}`, timeoutMs: 600_000 })).body;
  }

  /**
   * Creates or changes a connector, and waits until it runs with `taskCount` tasks.
   *
   * @throws Error with the trace if it fails.
   */
  async run(name: string, config: Readonly<Record<string, string>>, taskCount = 1): Promise<void> {
    await this.call('PUT', `/connectors/${name}/config`, config);
    await this.reaches(name, 'RUNNING', taskCount);
  }

  /**
   * Waits until a connector and its `taskCount` tasks are in a state.
   *
   * @throws Error with the trace if one fails.
   */
  async reaches(name: string, state: string, taskCount = 1): Promise<void> {
    await until(async () => {
      const { status, body } = await this.request('GET', `/connectors/${name}/status`);
      const parts: { state: string; trace?: string }[] = status === 200 ? [body.connector, ...body.tasks] : [];
      if (parts.length === taskCount + 1 && parts.every((part) => part.state === state)) return true;
      const failed = parts.find((part) => part.state === 'FAILED');
      assert.equal(failed, undefined, `${name} has failed: ${failed?.trace}`);
      return false;
    }, `${name} to be ${state}`);
  }
}
