/**
 * Reads a Skarab node's readiness and the time for which its event loop was blocked.
 */
import assert from 'node:assert/strict';
import { until } from '../../harness/eventually.ts';
import { type Distribution, skarab } from '../../harness/raw-client/brokers.ts';
import { assertFasterThan } from '../../harness/time-limits.ts';
import { wrapped } from './limits.ts';

const MAX_BLOCKED_MS = 50;

export class NodeMetrics {
  readonly #port: number;

  /** `port` is the one of the node's metrics. */
  constructor(port: number) {
    this.#port = port;
  }

  /** Returns a distribution whose nodes serve metrics at the port. Its scripts are written to `directory`. */
  distribution(directory: string): Distribution {
    return wrapped(skarab, directory, `export SKARAB_METRICS_ADDR=127.0.0.1:${this.#port}`);
  }

  async untilReady(): Promise<void> {
    await until(async () => (await this.#get('readyz')).status === 200);
  }

  /** Returns the longest time for which the event loop was blocked since the last call. */
  async maxBlockedMs(): Promise<number> {
    const text = await (await this.#get('metrics')).text();
    const [, seconds] = /^skarab_event_loop_blocked_max_seconds (\S+)$/m.exec(text) ?? [];
    assert(seconds !== undefined, text);
    return Math.round(Number(seconds) * 1000);
  }

  #get(path: string): Promise<Response> {
    return fetch(`http://127.0.0.1:${this.#port}/${path}`);
  }
}

/** In a timed run, asserts that no node's event loop was blocked for too long during an action. */
export function assertNotBlocked(what: string, blockedMs: readonly number[]): void {
  assertFasterThan(MAX_BLOCKED_MS + 1, Math.max(...blockedMs), `${what}: a turn of an event loop`);
}
