/**
 * The frozen samples of our own formats, which are in tests/formats. A sample is never edited: a format that changes
 * gets a new version in `FORMATS`, and a new sample.
 */
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { FORMATS, type FormatId } from '@skarab/base';

const pathOf = (id: FormatId, name: string): string => join(import.meta.dirname, '../formats', id, `${name}.json`);

/** Returns a sample for the real reader. Its name is a version such as `v1`, or the commit whose build wrote it. */
export function sampleOf<Sample = string>(id: FormatId, name: string): Sample {
  return JSON.parse(readFileSync(pathOf(id, name), 'utf8'));
}

/**
 * Asserts that the real writer's output equals the sample of the current version. `npm test -- --record PATH` writes a
 * missing sample, and never replaces one. `project` leaves out what differs between runs.
 */
export function assertFrozen<Sample>(id: FormatId, written: Sample, project = (one: Sample): unknown => one): void {
  const [name, json] = [`v${FORMATS[id].version}`, JSON.stringify(written, null, 2)];
  if (process.env['SKARAB_RECORD'] === '1' && !existsSync(pathOf(id, name))) {
    mkdirSync(dirname(pathOf(id, name)), { recursive: true });
    writeFileSync(pathOf(id, name), `${json}\n`);
  }

  try {
    assert.deepEqual(project(JSON.parse(json)), project(sampleOf(id, name)));
  } catch (cause) {
    throw new Error(`The format ${id} has changed without a new version. See "Changing a format" in CONTRIBUTING.md.`, {
      cause,
    });
  }
}

/** Replaces each number, string and boolean by the name of its type, and keeps one element of each array. */
export function shapeOf(value: unknown): unknown {
  if (Array.isArray(value)) return value.slice(0, 1).map(shapeOf);
  if (typeof value !== 'object' || value === null) return typeof value;
  return Object.fromEntries(Object.entries(value).map(([name, field]) => [name, shapeOf(field)]));
}

/** Returns the next version of a format, ways to state it, and the message that must reject it. */
export function newerVersionOf(id: FormatId) {
  const version = FORMATS[id].version + 1;
  return {
    version,
    prefix: `v${version}:`,
    json: (text: string): string => JSON.stringify({ ...JSON.parse(text), version }),
    message: new RegExp(`Cannot read .+: it has version ${version} of the format .+${FORMATS[id].title}.+ Upgrade`),
  };
}
