/** Runs a Prometheus that scrapes one node every second. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { until } from '../../harness/eventually.ts';
import { freePort } from '../../harness/ports.ts';
import { scratchDirectory } from '../harness.ts';

/** One series of a result; the value is a number as text. */
interface Sample {
  readonly metric: Readonly<Record<string, string>>;
  readonly value: readonly [timeSeconds: number, value: string];
}

export class Prometheus {
  readonly #url: string;

  private constructor(port: number) {
    this.#url = `http://127.0.0.1:${port}`;
  }

  /** Starts a server that ends with the test. `labels` are added to all series, as service discovery would. */
  static async start(t: TestContext, target: string, labels: Readonly<Record<string, string>>): Promise<Prometheus> {
    const directory = await scratchDirectory(t);
    const config = join(directory, 'prometheus.json');
    const job = { job_name: 'kafka', scrape_interval: '1s', static_configs: [{ targets: [target], labels }] };
    // JSON is also YAML.
    await writeFile(config, JSON.stringify({ scrape_configs: [job] }));

    const port = await freePort();
    const child = spawn('prometheus', [
      `--config.file=${config}`,
      `--storage.tsdb.path=${join(directory, 'data')}`,
      `--web.listen-address=127.0.0.1:${port}`,
    ]);
    let log = '';
    child.stderr.on('data', (chunk: Buffer) => {
      log += chunk.toString();
    });

    const ended = once(child, 'close');
    t.after(async () => {
      child.kill('SIGTERM');
      await ended;
    });

    const server = new Prometheus(port);
    await until(() => {
      if (child.exitCode !== null) throw new Error(`Prometheus did not start:\n${log}`);
      return server.#isReady();
    }, 'Prometheus to start');
    return server;
  }

  /**
   * Evaluates an expression now.
   *
   * @throws Error with Prometheus' message if the expression is invalid.
   */
  async query(expression: string): Promise<readonly Sample[]> {
    const response = await fetch(`${this.#url}/api/v1/query?${new URLSearchParams({ query: expression })}`);
    const { error, data } = (await response.json()) as { error?: string; data?: { result: Sample[] } };
    if (data === undefined) throw new Error(`${expression}: ${error}`);
    return data.result;
  }

  async #isReady(): Promise<boolean> {
    const response = await fetch(`${this.#url}/-/ready`).catch(() => undefined);
    return response?.ok === true;
  }
}
