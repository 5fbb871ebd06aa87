/**
 * Runs each topology here and in Java's TopologyTestDriver, on the same random input, and compares all that they write,
 * byte for byte.
 */
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { homedir, tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { KAFKA_VERSION, seededRandom } from '@skarab/base';
import { bytes } from '@skarab/client';
import { type KafkaJvm, runProgram } from '../../../../../tests/harness/kafka-jvm/jvm.ts';
import { recordedFromJvm } from '../../../../../tests/harness/recordings.ts';
import { Topology, topic } from '../../src/index.ts';
import { TestDriver } from '../../src/testing/index.ts';
import { inputs, NEED_CACHE, TOPOLOGIES } from './topologies.ts';

const SOURCE = new URL('Topologies.java', import.meta.url);
const RECORD_COUNT = 150;

interface Input {
  readonly topic: 'a' | 'b';
  readonly key: string | null;
  readonly value: string | null;
  readonly timestamp: number;
}

/** For each topic, the number of its records and a digest of them. The records themselves would take megabytes. */
type Summary = Record<string, string>;

function randomInput(seed: number, topics: readonly ('a' | 'b')[]): Input[] {
  const random = seededRandom(seed);
  const letter = () => 'abcde'[random.int(5)]!;
  const records: Input[] = [];
  for (let time = 0; records.length < RECORD_COUNT; time += random.int(25) === 0 ? 60 : random.int(5)) {
    const key = random.int(15) === 0 ? null : random.int(20) === 0 ? 'aé' : letter();
    const value =
      random.int(8) === 0
        ? null
        : `${letter()}${records.length}${'x'.repeat(random.int(6) === 0 ? random.int(80) : 0)}`;
    const timestamp = Math.max(0, time - (random.int(4) === 0 ? random.int(60) : 0));
    const record = { topic: topics[random.int(topics.length)]!, key, value, timestamp };
    records.push(...(random.int(12) === 0 ? [record, record] : [record]));
  }
  return records;
}

const CASES = Object.entries(TOPOLOGIES).map(([name, build], index) => {
  const app = new Topology({ names: 'java' });
  build(app);
  const topics = (['a', 'b'] as const).filter((each) => app.describe().includes(`topics: [${each}]`));
  // Java's `suppress` emits a session 1 ms before it closes. With even timestamps, no record falls on that millisecond.
  const step = name === 'suppressed sessions' ? 2 : 1;
  const records = randomInput(index + 1, topics).map((one) => ({
    ...one,
    timestamp: one.timestamp - (one.timestamp % step),
  }));
  return { name, app, cacheBytes: NEED_CACHE.includes(name) ? 1_000_000 : 0, records };
});

/** Java prints some lists, and flushes the buffer of `suppress`, in the order of hash codes. */
function summaryOf([description = '', ...lines]: readonly string[]): Summary {
  const digest = (text: string) => createHash('sha256').update(text).digest('base64').slice(0, 12);
  const sorted = description.replace(/(?<=stores: \[|--> |<-- )[^\]|]+/g, (list) => list.split(', ').sort().join(', '));
  const topics = Object.entries(Object.groupBy(lines, (line) => line.split(' ')[1]!)).map(([name, records]) => {
    const ordered = /SUPPRESS|(final|few)-store/.test(name) ? records!.toSorted() : records!;
    return [name, `${ordered.length} ${digest(ordered.join('\n'))}`];
  });
  return { description: digest(sorted), ...Object.fromEntries(topics.sort()) };
}

async function runHere(
  { app, cacheBytes, records }: (typeof CASES)[number],
  restartEvery = Number.POSITIVE_INFINITY,
): Promise<string[]> {
  await using driver = new TestDriver(app, { cacheBytes });
  const written = app.plan('test').subtopologies.flatMap(({ sinkTopics, repartitionSinks, stores }) => [
    ...sinkTopics,
    ...repartitionSinks,
    // Java keeps no replaced values.
    ...stores.flatMap(({ name, changelog }) => (name.endsWith('-replaced') ? [] : (changelog ?? []))),
  ]);
  const hex = (field: Uint8Array | null) => (field === null ? '-' : Buffer.from(field).toString('hex'));
  const lines = [app.describe().replaceAll('\n', '|')];

  for (const [index, record] of records.entries()) {
    await driver.send(inputs[record.topic], { ...record, headers: index % 3 === 0 ? { n: String(index) } : {} });
    for (const name of written)
      for (const { key, value, timestamp, headers } of driver.read(topic(name, { key: bytes, value: bytes })))
        lines.push(
          `${index} ${name} ${hex(key)} ${hex(value)} ${timestamp} ${headers.map((header) => `${header.key}:${hex(header.value)},`).join('')}`,
        );
    if ((index + 1) % restartEvery === 0) await driver.restart();
  }

  return lines;
}

/**
 * To see how a topology differs, set SKARAB_STREAMS_RECORDS to a directory and renew the recording: both sides' records
 * are written there.
 */
async function keep(name: string, side: string, lines: readonly string[]): Promise<void> {
  const directory = process.env['SKARAB_STREAMS_RECORDS'];
  const byTopic = lines.slice(1).toSorted((a, b) => a.split(' ')[1]!.localeCompare(b.split(' ')[1]!));
  if (directory !== undefined)
    await writeFile(join(directory, `${name}.${side}`), `${[...lines[0]!.split('|'), ...byTopic].join('\n')}\n`);
}

async function runInJava(jvm: KafkaJvm, input: string): Promise<Record<string, Summary>> {
  const foreign =
    process.env['SKARAB_INTEROP_DIR'] ??
    join(process.env['XDG_CACHE_HOME'] ?? join(homedir(), '.cache'), 'skarab/foreign');
  const classpath = [jvm.classpath, join(foreign, `streams/kafka-streams-test-utils-${KAFKA_VERSION}.jar`)].join(
    delimiter,
  );
  const directory = await mkdtemp(join(tmpdir(), 'skarab-streams-'));

  try {
    const args = ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-cp', classpath, fileURLToPath(SOURCE)];
    const { code, stdout, stderr } = await runProgram(jvm.java, args, {
      input,
      env: { STATE_DIR: directory },
      timeoutMs: 900_000,
    });
    assert.equal(code, 0, stderr);

    const blocks = stdout
      .split(/^= /m)
      .slice(1)
      .map((block) => block.replace(/\n$/, '').split('\n'));
    for (const [name, ...lines] of blocks) await keep(name!, 'java', lines);
    return Object.fromEntries(blocks.map(([name, ...lines]) => [name, summaryOf(lines)]));
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}

test("topologies write what Java's write", async (t) => {
  const lineOf = ({ topic, key, value, timestamp }: Input) => `${topic} ${key ?? '-'} ${value ?? '-'} ${timestamp}\n`;
  const input = CASES.map(
    ({ name, cacheBytes, records }) => `= ${name} ${cacheBytes}\n${records.map(lineOf).join('')}`,
  ).join('');
  const java = await recordedFromJvm(t, [SOURCE, input], (jvm) => runInJava(jvm, input));
  for (const each of CASES)
    await t.test(each.name, async () => {
      const lines = await runHere(each);
      await keep(each.name, 'ours', lines);
      assert.ok(lines.filter((line) => line.includes(' out ')).length >= 10, 'the input leads to results');
      assert.deepEqual(summaryOf(lines), java[each.name]);
    });
});

test('restores from the changelogs and the committed offsets change no result', async () => {
  // After a restart, a timer fires at once, and an outer join looks for closed windows at once.
  const results = (lines: string[]) => lines.filter((line) => line.includes(' out '));
  for (const each of CASES.filter(({ name }) => !/timer|^(stream )?(left|outer) join/.test(name)))
    assert.deepEqual(results(await runHere(each, 17)), results(await runHere(each)), each.name);
});
