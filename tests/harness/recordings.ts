/**
 * Recorded results of JVM Kafka, so that comparisons with it need no JVM. They lie in tests/recordings, one file for
 * each test.
 *
 * `npm test -- --record PATH` asks JVM Kafka and writes them. `npm run test:full` asks it too, and fails if a recording
 * differs.
 */
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import type { TestContext } from 'node:test';
import { fileURLToPath } from 'node:url';
import { KAFKA_VERSION } from '@skarab/base';
import { type KafkaJvm, requireKafkaJvm } from './kafka-jvm/jvm.ts';
import { isFullRun } from './time-limits.ts';

const root = join(import.meta.dirname, '../..');

/** True while recordings are being renewed. */
const isRecording = process.env['SKARAB_RECORD'] === '1';

/** Returns the command that renews the recordings of a test. */
function howToRenew(t: TestContext): string {
  return `npm run test:install && npm test -- --record ${testFileOf(t)}`;
}

/**
 * Returns the result of `ask` from its last run with JVM Kafka, after a round trip through JSON. A test has one
 * recording.
 *
 * `inputs` is everything that the result depends on: values, functions (by their source text) and file URLs (by their
 * content).
 *
 * @throws Error if the recording is missing or was made with other inputs.
 */
export async function recordedFromJvm<Result>(
  t: TestContext,
  inputs: readonly unknown[],
  ask: (jvm: KafkaJvm) => Promise<Result>,
): Promise<Result> {
  const file = recordingOf(t);
  const fingerprint = createHash('sha256')
    .update([KAFKA_VERSION, ...inputs.map(textOf)].join('\n'))
    .digest('hex');
  const live = isRecording || isFullRun ? JSON.stringify(await ask(await installedJvm()), null, 1) : undefined;
  if (isRecording) {
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, `{"fingerprint": "${fingerprint}", "result": ${live}}\n`);
  }

  const recording = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : undefined;
  const renew = `Renew it with: ${howToRenew(t)}`;
  assert.ok(
    recording?.fingerprint === fingerprint,
    `The recording ${relative(root, file)} is missing or stale. ${renew}`,
  );

  if (live !== undefined)
    assert.deepEqual(recording.result, JSON.parse(live), `JVM Kafka differs from its recording. ${renew}`);
  return recording.result;
}

/** Returns the recorded lines of output of a Java program for an input. The class has the name of its source file. */
export function recordedOutput(t: TestContext, source: URL, input = ''): Promise<string[]> {
  return recordedFromJvm(t, [source, input], async (jvm) => {
    const path = fileURLToPath(source);
    const classes = await jvm.compile(path);
    const { code, stdout, stderr } = await jvm.runClass(basename(path, '.java'), [], { classes, input });
    assert.equal(code, 0, stderr);
    return stdout.replace(/\n$/, '').split('\n');
  });
}

async function installedJvm(): Promise<KafkaJvm> {
  return (await requireKafkaJvm({ skip: (reason) => assert.fail(reason) }))!;
}

/** Converts an input to a string for the fingerprint. Code formatting is ignored. */
function textOf(input: unknown): string {
  if (input instanceof URL) return readFileSync(input, 'utf8').replace(/\s/g, '');
  return typeof input === 'function' ? String(input).replace(/[\s,]/g, '') : JSON.stringify(input);
}

/** In a process that several files share, a test's full name begins with its file. */
const FILE_SUITE = /^(\S+\.test\.ts) > /;

function testFileOf(t: TestContext): string {
  return FILE_SUITE.exec(t.fullName)?.[1] ?? relative(root, t.filePath!).replaceAll('\\', '/');
}

/** The directory is named after the package or tier, and the file after the test. */
function recordingOf(t: TestContext): string {
  const [top, tier = '', pkg = ''] = testFileOf(t).split('/');
  const area = top === 'packages' ? pkg : tier;
  const name = t.fullName
    .replace(FILE_SUITE, '')
    .toLowerCase()
    .match(/[a-z0-9]+/g)!
    .join('-')
    .slice(0, 100);
  return join(root, 'tests/recordings', area, `${name}.json`);
}
