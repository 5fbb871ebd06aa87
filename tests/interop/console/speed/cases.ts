/** The cases of the console's benchmark. */
import { setTimeout as sleep } from 'node:timers/promises';
import { cpuSecondsOf, type Results, resetPeak, residentOf } from '@skarab/bench';
import { Kafka } from '@skarab/client';
import type { Page } from 'playwright-core';
import { type Program, startProgram } from './program.ts';

export interface Stage {
  readonly page: Page;
  readonly rounds: number;
  /** 1, or less in a quick run. */
  readonly scale: number;
}

interface ConsoleCase {
  readonly name: string;
  readonly about: string;
  run(stage: Stage): Promise<Results[]>;
}

const DEV = 'dev --temporary --listen-addr 127.0.0.1:0';
const BROKER = /running at (\S+)\. /;
const LIVE_RATE = 50_000;
const LIVE_MS = 5000;

const startConsole = ({ found }: Program): Promise<Program> =>
  startProgram(`console --bootstrap-server ${found} --listen-addr 127.0.0.1:0`, /(http:\/\/[\d.:]+)/);

async function repeated(rounds: number, measure: () => Promise<Results>): Promise<Results[]> {
  const all: Results[] = [];
  while (all.length < rounds) all.push(await measure());
  return all;
}

/** Resolves with the milliseconds from entering an address until the page has all these texts. */
async function timeToShow(page: Page, url: string, ...texts: readonly string[]): Promise<number> {
  await page.goto('about:blank');
  const startMs = performance.now();
  await page.goto(url, { waitUntil: 'commit' });
  // A text that begins with ! must be absent.
  await page.waitForFunction(
    `${JSON.stringify(texts)}.every((text) => document.body?.textContent.includes(text.replace('!', '')) === (text[0] !== '!'))`,
  );
  return performance.now() - startMs;
}

const start: ConsoleCase = {
  name: 'start',
  about: 'skarab dev until its greeting',
  run: ({ rounds }) =>
    repeated(3 * rounds, async () => {
      const results: Record<string, number> = {};
      for (const option of [' --no-console', '', ' --all', ' --all --demo']) {
        await using dev = await startProgram(DEV + option, option.includes('no-') ? BROKER : /console is at (\S+)\./);
        results[`dev${option}: ms`] = dev.startMs;
        if (option.includes('--all')) {
          const startMs = performance.now();
          await (await fetch(`${dev.found}/api/clusters/dev/topics`)).text();
          results[`dev${option}: ms for the first visitor`] = performance.now() - startMs;
        }
        await sleep(option.includes('--demo') ? 3000 : 0);
        results[`dev${option}: MiB`] = residentOf(dev.pid)!.peakMiB;
      }
      return results;
    }),
};

const pages: ConsoleCase = {
  name: 'pages',
  about: '10,000 topics, and 10,000 groups that are each one record behind; ms until a page shows',
  async run({ page, rounds, scale }) {
    await using broker = await startProgram(`${DEV} --no-console`, BROKER);
    const kafka = new Kafka({ bootstrapServers: broker.found });
    await using admin = kafka.admin();
    await using producer = kafka.producer();
    const count = 10_000 * scale;

    for (let first = 0; first < count; first += 500) {
      const names = Array.from({ length: 500 }, (_, index) => `name-${first + index}`);
      await admin.createTopics(names.map((name) => ({ name, partitions: 1 })));
      await Promise.all(names.map((topic) => producer.send({ topic, value: 'a record' })));
      await Promise.all(names.map((topic) => admin.alterGroupOffsets(topic, { topic, partition: 0, offset: 0 })));
    }

    await producer.close();
    await using server = await startConsole(broker);

    const views = {
      'first page, with its verdict on the partitions': ['', ' partitions'],
      'first page, with all checks': ['', ' partitions', 'Slowest groups', 'None open', '1 disk', '!Checking'],
      topics: ['/topics', 'name-0'],
      'topics by size': ['/topics?sort=-size', 'name-'],
      'topics by records': ['/topics?sort=-records', 'name-'],
      'one topic with its records': ['/topics/name-7', 'a record'],
      groups: ['/groups', 'name-0'],
      'groups by lag': ['/groups?sort=-lag', 'name-'],
      'one group': ['/groups/name-7', 'Offsets'],
      brokers: ['/brokers', 'Leader'],
    };

    return await repeated(rounds, async () => {
      const results: Record<string, number> = {};
      for (const [name, [path, ...texts]] of Object.entries(views)) {
        await page.goto('about:blank');
        // The console shares its results for two seconds.
        await sleep(3000);
        results[name] = await timeToShow(page, `${server.found}/#/kafka${path}`, ...texts);
      }
      return { ...results, "the console's MiB at the peak": residentOf(server.pid)!.peakMiB };
    });
  },
};

const valueAt = (id: number): string => `{"id":${id},"name":"n${id}","note":"`.padEnd(1022, 'abc ') + '"}';

const search: ConsoleCase = {
  name: 'search',
  about: 'a million records of 1 KiB in four partitions, of which only the oldest matches',
  async run({ page, rounds, scale }) {
    await using broker = await startProgram(`${DEV} --no-console --topic large:4`, BROKER);
    await using producer = new Kafka({ bootstrapServers: broker.found }).producer();
    for (let id = 0; id < 1_000_000 * scale; id++)
      if (!producer.write({ topic: 'large', key: `key-number-${id}`, value: valueAt(id) })) await producer.drained();
    await producer.flush();
    await using server = await startConsole(broker);
    const total = (1_000_000 * scale).toLocaleString('en');
    const filters = { text: { text: '"n0"' }, CEL: { cel: 'value.id == 0' } };

    return await repeated(rounds, async () => {
      const results: Record<string, number> = {};
      for (const [name, filter] of Object.entries(filters)) {
        resetPeak(server.pid);
        const url = `${server.found}/#/kafka/topics/large?${new URLSearchParams(filter)}`;
        results[`${name}: seconds`] = (await timeToShow(page, url, `${total} of ${total}`, 'key-number-0')) / 1000;
        results[`${name}: the console's MiB at the peak`] = residentOf(server.pid)!.peakMiB;
      }
      return results;
    });
  },
};

/** Resolves with the longest time between two frames. */
const LONGEST_FRAME = `new Promise((resolve) => {
  let [last, longest] = [performance.now(), 0];
  const end = last + ${LIVE_MS};
  const next = (now) => { longest = Math.max(longest, now - last); last = now; now < end ? requestAnimationFrame(next) : resolve(longest); };
  requestAnimationFrame(next);
})`;

const live: ConsoleCase = {
  name: 'live',
  about: 'a live view of 50,000 records of 100 bytes a second',
  async run({ page, rounds }) {
    await using broker = await startProgram(`${DEV} --no-console --topic fast:4`, BROKER);
    await using producer = new Kafka({ bootstrapServers: broker.found }).producer();
    await using server = await startConsole(broker);

    return await repeated(rounds, async () => {
      await timeToShow(page, `${server.found}/#/kafka/topics/fast?from=live`, '0 matched');
      const bytes = await page.evaluate<number>(
        "performance.getEntries().filter(({ name }) => !name.includes('/api/')).reduce((sum, one) => sum + (one.encodedBodySize ?? 0), 0)",
      );
      const [startMs, startSeconds] = [performance.now(), cpuSecondsOf(server.pid)!];
      let sent = 0;
      using _load = setInterval(() => {
        for (const due = ((performance.now() - startMs) * LIVE_RATE) / 1000; sent < due; sent++)
          producer.write({ topic: 'fast', value: `${sent} `.padEnd(100, '.') });
      }, 10);

      const frameMs = await page.evaluate<number>(LONGEST_FRAME);
      const seconds = (performance.now() - startMs) / 1000;
      const seen = Number(/([\d,]+) matched/.exec((await page.textContent('.progress'))!)![1]!.replaceAll(',', ''));
      return {
        'records a second that the page has counted': seen / seconds,
        'longest ms between two frames': frameMs,
        "the console's share of a core, in percent": (100 * (cpuSecondsOf(server.pid)! - startSeconds)) / seconds,
        'KB of the compressed page': bytes / 1000,
      };
    });
  },
};

export const CASES: readonly ConsoleCase[] = [start, pages, search, live];
