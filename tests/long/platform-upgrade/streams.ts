/** Two members of streams-application.ts, each with a state directory that it keeps. */
import assert from 'node:assert/strict';
import { copyFileSync, mkdtempSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { text } from '@skarab/client';
import { freePort } from '../../harness/ports.ts';
import { committedOutput } from '../../harness/streams/committed-output.ts';
import type { Build } from './builds.ts';
import { PASSWORD, type Part, type Platform, sumOfEnds, writeOne } from './platform.ts';
import { PATIENCE_MS, Service } from './service.ts';

const TOPICS = ['clicks', 'views', 'carts', 'customers', 'totals', 'windows', 'pairs', 'invoices'];
const KEYS = ['a', 'b', 'c', 'd'];
const WINDOW_MS = 10_000;
/** The event time of step N is N of these after the start. */
const STEP_MS = 1000;
/** The number of the clicks that close all windows. They are in no expected result but the totals. */
const CLOSING = 999_999;

export async function startStreamsApplication(platform: Platform): Promise<Part> {
  const { kafka, admin } = platform;
  for (const name of TOPICS) await platform.createTopic(name);
  for (const name of ['streams-1', 'streams-2']) await platform.add(await memberOf(platform, name));

  const producer = kafka.producer({ deliveryTimeoutMs: PATIENCE_MS });
  platform.defer(() => producer.close());
  const startMs = Date.now() - 6 * 3_600_000;
  const keyOf = (n: number): string => KEYS[n % KEYS.length]!;
  const timeOf = (n: number): number => startMs + n * STEP_MS;
  const hasView = (n: number): boolean => n % 3 === 0;
  const name = (prefix: string) =>
    Promise.all(KEYS.map((key) => producer.send({ topic: 'customers', key, value: `${prefix} ${key}` })));

  await name('old');
  const clicks = platform.startLoad('clicks', async (n) => {
    const record = { key: keyOf(n), value: String(n), timestamp: timeOf(n) };
    if (hasView(n)) await producer.send({ topic: 'views', ...record });
    await Promise.all([
      producer.send({ topic: 'clicks', ...record }),
      producer.send({ topic: 'carts', key: String(n), value: keyOf(n) }),
    ]);
  });
  const read = (topic: string) => committedOutput(kafka, topic, text);
  const lines = async (topic: string) => (await read(topic)).map((record) => record.join(' ')).sort();

  return {
    progress: () => sumOfEnds(admin, 'totals'),

    async finish() {
      // The new names reach the old carts only through the subscriptions that the baseline has stored.
      await name('new');
      const closing = { value: String(CLOSING), timestamp: timeOf(clicks.count + 600) };
      for (const key of KEYS) for (const topic of ['views', 'clicks']) await producer.send({ topic, key, ...closing });
    },

    async check() {
      const { numbers } = clicks;
      const totals = Map.groupBy([...numbers, ...KEYS.map(() => CLOSING)], (n) => String(n % 3));
      const expected = [...totals].map(([kind, { length }]) => [kind, String(length)] as const);
      assert.deepEqual(new Map(await read('totals')), new Map(expected));

      const windows = Map.groupBy(numbers, (n) => `${keyOf(n)} ${timeOf(n) - (timeOf(n) % WINDOW_MS)}`);
      assert.deepEqual(
        await lines('windows'),
        [...windows].map(([window, { length }]) => `${window} ${length}`).sort(),
      );

      const pairs = (await lines('pairs')).filter((line) => !line.includes(` ${CLOSING} `));
      assert.deepEqual(pairs, numbers.map((n) => `${keyOf(n)} ${n} ${hasView(n) ? n : null}`).sort());
      assert.deepEqual(new Map(await read('invoices')), new Map(numbers.map((n) => [String(n), `new ${keyOf(n)}`])));
    },

    damage: () => writeOne(kafka, 'clicks', 'a', '0'),
  };
}

async function memberOf({ directory, cluster }: Platform, name: string): Promise<Service> {
  const port = await freePort();
  return new Service(name, `http://127.0.0.1:${port}`, ({ home }: Build) => {
    const project = mkdtempSync(join(directory, 'project-'));
    symlinkSync(join(home, 'node_modules'), join(project, 'node_modules'));
    const program = join(project, 'application.mts');
    copyFileSync(join(import.meta.dirname, 'streams-application.ts'), program);
    return [process.execPath, program, cluster.bootstrapServers, PASSWORD, join(directory, name), String(port)];
  });
}
