/**
 * A script sends requests to a broker, and its transcript contains the results.
 *
 * The transcripts in testdata/ are those of JVM Kafka. `api.jvm.test.ts` checks them against it (`--record` rewrites
 * them), and `api.system.test.ts` compares Skarab with them. Where Skarab differs on purpose, the script contains the
 * reason and Skarab's result.
 */
import assert from 'node:assert/strict';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describeDifferences, type Transcript } from './compare.ts';
import { Normaliser } from './normalise.ts';
import { Recorder } from './recorder.ts';

export interface Difference {
  /** Title of the block. */
  readonly title: string;
  readonly reason: string;
  /** Skarab's whole block. */
  readonly ours: string;
}

export interface Script {
  /** Name of the file in testdata/. */
  readonly name: string;
  readonly run: (recorder: Recorder, target: Target) => Promise<void>;
  readonly differences?: readonly Difference[];
}

/** The broker that a script calls. */
export interface Target {
  readonly port: number;
  readonly controllerPort: number;
  readonly dataDir: string;
  /** Absent for brokers in the process of the test. */
  readonly logFile?: string;
}

/** True if the transcripts must be rewritten. */
export const isUpdating = process.env['SKARAB_RECORD'] === '1';

const testdata = join(dirname(fileURLToPath(import.meta.url)), '../testdata');

/** Runs a script and returns its blocks by title. Adds the versions that it called to `called`. */
export async function transcribe(script: Script, target: Target, called = new Set<string>()): Promise<Transcript> {
  const normaliser = new Normaliser([
    [target.dataDir, '<data>'],
    [`127.0.0.1:${target.port}`, '<broker>'],
    [`127.0.0.1:${target.controllerPort}`, '<controller>'],
  ]);
  const recorder = new Recorder(target, normaliser);
  try {
    await script.run(recorder, target);
  } finally {
    recorder.close();
  }
  for (const call of recorder.called) called.add(call);
  return recorder.blocks;
}

/** Returns JVM Kafka's transcript from the file. */
export function recorded(script: Script): Transcript {
  const file = fileOf(script);
  return existsSync(file) ? parse(readFileSync(file, 'utf8')) : new Map();
}

/** Compares JVM Kafka with its transcript, or rewrites the transcript. */
export function expectAsRecorded(script: Script, blocks: Transcript): void {
  if (isUpdating) {
    writeFileSync(fileOf(script), format(blocks));
    return;
  }
  const differences = describeDifferences(recorded(script), blocks);
  if (differences !== undefined) assert.fail(`JVM Kafka differs from ${script.name}.txt: ${differences}`);
}

/** Compares Skarab with JVM Kafka's transcript, except for the script's `differences`. */
export function expectAsJvm(script: Script, blocks: Transcript): void {
  const jvm = recorded(script);
  // JVM Kafka leaves the text of a few errors empty, which Java's tools print as an empty reason. Skarab sends null.
  const withoutEmptyTexts = (text: string) => text.replace(/(errorCode: [1-9]\d*, errorMessage: )""/g, '$1null');
  const expected = new Map([...jvm].map(([title, text]) => [title, withoutEmptyTexts(text)]));
  for (const { title, ours } of script.differences ?? []) {
    assert(jvm.has(title), `${script.name}: 'differences' names an unknown block '${title}'`);
    assert.notEqual(ours.trim(), jvm.get(title), `${script.name}: '${title}' does not differ any more`);
    expected.set(title, ours.trim());
  }
  const differences = describeDifferences(expected, blocks);
  if (differences !== undefined)
    assert.fail(
      `Skarab differs from JVM Kafka: ${differences}\nIf the script has changed, renew its recording: npm test -- --record broker/test/api.jvm broker/test/authorization.jvm`,
    );
}

const fileOf = (script: Script): string => join(testdata, `${script.name}.txt`);

const format = (blocks: Transcript): string => [...blocks].map(([title, text]) => `## ${title}\n${text}\n`).join('\n');

function parse(text: string): Map<string, string> {
  const blocks = text.split(/^## /m).slice(1);
  return new Map(
    blocks.map((block) => {
      const end = block.indexOf('\n');
      return [block.slice(0, end), block.slice(end + 1).trimEnd()];
    }),
  );
}
