/**
 * Kafka Connect in distributed mode copies lines from one file through a topic to another file, while its worker is
 * restarted and killed. Each line must be in the topic exactly once, and the tools must print the same as with JVM
 * Kafka.
 */
import assert from 'node:assert/strict';
import { appendFile, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { scratchDirectory } from '../harness.ts';
import { brokerProperties, ConnectWorker, internalTopics } from './connect-worker.ts';
import { compareWithJvm, type Session } from './transcript.ts';

const LINES = 400;

/** Returns distinct lines. */
function linesOf(part: string): string[] {
  return Array.from({ length: LINES }, (_, i) => `${part} ${i}`);
}

async function append(file: string, lines: readonly string[]): Promise<void> {
  await appendFile(file, `${lines.join('\n')}\n`);
}

test('copies every line exactly once while the worker is restarted and killed', (t) => {
  const script = async (s: Session): Promise<void> => {
    const directory = await scratchDirectory(t);
    const place = { jvm: s.jvm, bootstrapServers: s.bootstrapServers, directory };
    const from = join(directory, 'from.txt');
    const to = join(directory, 'to.txt');
    const [first, second, third] = ['first', 'second', 'third'].map(linesOf) as [string[], string[], string[]];
    const all = [...first, ...second, ...third];
    const known = new Set([...all, 'end']);

    const mask: [RegExp, string][] = [
      [new RegExp(RegExp.escape(directory), 'g'), 'DIRECTORY'],
      [/console-consumer-\d+/g, 'CONSOLE'],
      [/ +/g, ' '],
      // The number of transaction markers varies, and they have offsets, too.
      [/lines 0 \d+ \d+ \d+/g, 'lines 0 N N N'],
    ];
    const lines = async (): Promise<string[]> => (await readFile(to, 'utf8').catch(() => '')).split('\n').slice(0, -1);

    /** Returns the distinct lines in the order of their first occurrence. */
    const firsts = async (): Promise<string[]> => [...new Set(await lines())].filter((line) => known.has(line));
    const arrive = (worker: ConnectWorker, count: number): Promise<void> =>
      worker.until(async () => (await firsts()).length >= count, `${count} lines arrive`);

    await append(from, first);
    let worker = await ConnectWorker.start(t, place);
    await worker.create('source', { 'connector.class': 'FileStreamSource', file: from, topic: 'lines' });
    await worker.create('sink', { 'connector.class': 'FileStreamSink', file: to, topics: 'lines' });
    await arrive(worker, LINES);
    await worker.stop();
    await s.tool('consumer-groups', '--describe --group connect-sink', { mask });

    await append(from, second);
    worker = await ConnectWorker.start(t, place);
    await arrive(worker, 2 * LINES);
    assert.deepEqual(await lines(), [...first, ...second]);
    // Kills the worker during the first half, possibly before the source has committed the lines.
    await append(from, third.slice(0, LINES / 2));
    await arrive(worker, 2 * LINES + 1);
    await worker.kill();

    await append(from, third.slice(LINES / 2));
    worker = await ConnectWorker.start(t, place);
    await arrive(worker, all.length);
    // The source writes exactly once. The sink repeats uncommitted lines after the kill, possibly after an incomplete
    // one.
    assert.deepEqual(await firsts(), all);
    await append(from, ['end']);
    await arrive(worker, all.length + 1);
    const read = `--topic lines --from-beginning --isolation-level read_committed --max-messages ${all.length + 1}`;
    const { stdout } = await s.tool('console-consumer', `${read} --timeout-ms 20000`, { unrecorded: true });
    assert.deepEqual(stdout.split('\n').slice(0, -1), [...all, 'end']);

    const call = async (method: string, path: string): Promise<void> =>
      s.record(`${method} ${path}`, { code: 0, stdout: await worker.call(method, path), stderr: '' }, { mask });
    await call('GET', '/connectors/source/offsets');
    for (const name of ['source', 'sink']) {
      await call('PUT', `/connectors/${name}/stop`);
      await worker.is(name, 'STOPPED', 0);
      await call('DELETE', `/connectors/${name}/offsets`);
      await call('GET', `/connectors/${name}/offsets`);
    }
    await worker.stop();
    for (const topic of Object.values(internalTopics)) await s.tool('topics', `--describe --topic ${topic}`);
    await s.tool('topics', '--list', { sorted: true });
    await s.tool('groups', '--list', { mask, sorted: true });
  };

  return compareWithJvm(t, script, { properties: brokerProperties });
});
