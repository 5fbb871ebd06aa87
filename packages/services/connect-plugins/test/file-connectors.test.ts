import assert from 'node:assert/strict';
import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { silentLogger } from '@skarab/base';
import { SinkRun, type SourceKey, SourceRun, schemaOf } from '@skarab/connector';
import { recordedOutput } from '../../../../tests/harness/recordings.ts';
import { LineSplitter } from '../src/core/line-splitter.ts';
import { fileSink, fileSource } from '../src/index.ts';

function temporaryFile(t: TestContext): string {
  const directory = mkdtempSync(join(tmpdir(), 'skarab-file-'));
  t.after(() => rmSync(directory, { recursive: true }));
  return join(directory, 'lines.txt');
}

test('lines and their positions are the same wherever the chunks end', () => {
  const bytes = Buffer.from('a\r\nü\r\rb\n\n€\r\n\nrest');
  const expected = [
    ['a', 3],
    ['ü', 6],
    ['', 7],
    ['b', 9],
    ['', 10],
    ['€', 15],
    ['', 16],
  ];

  for (let size = 1; size <= bytes.length; size++) {
    const splitter = new LineSplitter(0);
    const starts = Array.from({ length: Math.ceil(bytes.length / size) }, (_, index) => index * size);
    const lines = starts.flatMap((start) => splitter.split(bytes.subarray(start, start + size)));
    assert.deepEqual(
      lines.map(({ text, position }) => [text, position]),
      expected,
    );
  }
});

test('a line without an end cannot fill the memory', () => {
  const [splitter, chunk] = [new LineSplitter(0), Buffer.alloc(33 * 1024 * 1024, 'x')];
  splitter.split(chunk);
  assert.throws(() => splitter.split(chunk), /longer than 64 MiB/);
});

test('the file source resumes after its stored line, also after characters of several bytes', async (t) => {
  const file = temporaryFile(t);
  writeFileSync(file, 'größer\ntwo\nthr');
  await using first = await SourceRun.start(fileSource, { file, topic: 'lines' });
  assert.equal((await first.take(1))[0]!.value, 'größer');
  await first.commit();
  assert.deepEqual(first.offsets, [{ sourcePartition: { filename: file }, sourceOffset: { position: 9 } }]);
  await using second = await SourceRun.start(fileSource, { file, topic: 'lines' }, { offsets: first.offsets });
  assert.equal((await second.take(1))[0]!.value, 'two');
  appendFileSync(file, 'ee\n');
  assert.equal((await second.take(1))[0]!.value, 'three');
});

test('the file source warns while its file is missing or ends before the offset', async (t) => {
  const file = temporaryFile(t);
  const warnings: string[] = [];
  const warn = (_: unknown, message: string): void =>
    appendFileSync(file, warnings.push(message) === 1 ? 'a\n' : 'b\nc\n');
  const offsets = [{ sourcePartition: { filename: file }, sourceOffset: { position: 4 } }];
  await using run = await SourceRun.start(
    fileSource,
    { file, topic: 't' },
    { offsets, logger: { ...silentLogger, warn } },
  );
  assert.equal((await run.take(1))[0]!.value, 'c');
  assert.match(warnings.join(), /does not exist.*ends before the offset/);
});

test('the file source rejects offsets from which it could not resume', () => {
  const alter = (file: string | null, sourcePartition: SourceKey, sourceOffset: SourceKey | null) => () =>
    fileSource.alterOffsets!({ settings: { file } } as never, [{ sourcePartition, sourceOffset }]);
  assert.equal(alter('f', { filename: 'f' }, { position: 3 })(), true);
  assert.equal(alter('f', { other: 1 }, null)(), true);
  assert.throws(alter(null, { filename: 'f' }, null), /stdin/);
  assert.throws(alter('f', { filename: 'f' }, { at: 3 }), /contain the key 'position'/);
  assert.throws(alter('f', { filename: 'f' }, { position: '3' }), /Long value/);
  assert.throws(alter('f', { filename: 'f' }, { position: -1 }), /non-negative/);
  assert.throws(alter('f', { name: 'f' }, { position: 1 }), /contain the key 'filename'/);
});

test('the file sink appends each value as Java prints it', async (t) => {
  const file = temporaryFile(t);
  writeFileSync(file, 'old\n');
  await using run = await SinkRun.start(fileSink, { file });
  const valueSchema = schemaOf.struct({ price: schemaOf.float64(), note: schemaOf.string({ optional: true }) });
  await run.put([
    { topic: 't', value: 'ü' },
    { topic: 't', value: null },
    { topic: 't', valueSchema, value: { price: 1 } },
  ]);
  assert.deepEqual(await run.flush(), [{ topic: 't', partition: 0, offset: 3 }]);
  assert.equal(readFileSync(file, 'utf8'), 'old\nü\nnull\nStruct{price=1.0}\n');
});

test("from each stored position, the file source has the JVM's lines and offsets", async (t) => {
  const [file, content] = [temporaryFile(t), 'one\r\n\ntwo\rthree\nrest'];
  writeFileSync(file, content);
  const expected = await recordedOutput(t, new URL('comparison/FileLines.java', import.meta.url), content);
  assert.ok(expected.length > 10);
  for (const [position, line] of expected.entries()) {
    const offsets = [{ sourcePartition: { filename: file }, sourceOffset: { position } }];
    await using run = await SourceRun.start(fileSource, { file, topic: 't' }, { offsets });
    const records = await run.take(JSON.parse(line).length);
    const shown = records.map((one) => [
      Object.keys(one.sourcePartition!),
      one.sourceOffset,
      one.valueSchema!.type,
      one.value,
    ]);
    assert.equal(JSON.stringify(shown), line);
  }
});
