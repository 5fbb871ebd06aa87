/** Compares this registry with what Confluent's Schema Registry 8.3.1 has responded and written. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import { HttpError } from '@skarab/http';
import type { EncodedRecord } from '../../src/core/registry-record.ts';
import { MemoryRegistry, TIMESTAMP_MS } from '../memory-registry.ts';
import type { RegistryRequest } from './requests/samples.ts';
import { equalParts, finalReads, script } from './script.ts';

type RecordedResponse = readonly [request: string, status: number, body: Readonly<Record<string, unknown>>];

function recorded<Line>(name: string): Line[] {
  const text = readFileSync(new URL(`recorded/${name}.jsonl`, import.meta.url), 'utf8');
  return text
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as Line);
}

const recordsOf = (part: string): EncodedRecord[] =>
  recorded<[string, string | null]>(`${part}-records`).map(([key, value]) => ({ key, value }));

/** Returns a response as `MemoryRegistry` does. */
function theirs([request, status, body]: RecordedResponse): unknown {
  if (status >= 400) {
    assert.ok(String(body['error_code']).startsWith(String(status)), request);
    return `${body['error_code']} ${body['message']}`;
  }
  return body;
}

function ours(registry: MemoryRegistry, [request, body]: RegistryRequest): unknown {
  try {
    return registry.call(request, body);
  } catch (error) {
    if (error instanceof HttpError) return error.status;
    throw error;
  }
}

const isAssociation = (value: unknown): value is { guid: unknown } =>
  typeof value === 'object' && value !== null && 'resourceId' in value && 'guid' in value;

/**
 * Leaves out the times, the GUIDs of associations, the order of tagged fields, and what the parsers say about an
 * invalid schema.
 */
function comparable(response: unknown): unknown {
  return JSON.parse(JSON.stringify(response), (name, value: unknown) => {
    if (name === 'ts' || name.endsWith('Ts')) return TIMESTAMP_MS;
    if (isAssociation(value)) return { ...value, guid: typeof value.guid };
    if (name === 'schemaTags') return new Set(value as unknown[]);
    if (typeof value !== 'string') return value;
    if (value.startsWith('42201 java.lang.IllegalArgumentException: No matching ')) return '42201 Invalid schema';
    return value.replace(/^((?:42201 )?Invalid schema) (?:of type|\{).*/s, '$1');
  });
}

function compare(registry: MemoryRegistry, requests: readonly RegistryRequest[], responses: RecordedResponse[]): void {
  assert.deepEqual(
    responses.map(([request]) => request),
    requests.map(([request]) => request),
  );
  const surprises = requests.flatMap((request, i) => {
    const [own, other] = [ours(registry, request), theirs(responses[i]!)].map(comparable);
    const [, , difference] = request;
    return isDeepStrictEqual(own, other) === (difference === undefined) ? [] : [{ request, own, other }];
  });
  assert.deepEqual(surprises, []);
}

for (const [part, requests] of Object.entries(script))
  test(`${part}: responds as Confluent's registry, except where the script says why not`, () => {
    compare(new MemoryRegistry(), requests, recorded(`${part}-responses`));
  });

for (const part of equalParts) {
  test(`${part}: writes the same records, with keys that are equal to the byte`, () => {
    const registry = new MemoryRegistry();
    for (const request of script[part]!) ours(registry, request);
    // Ignore two differences. Our DELETE_SUBJECT names the last version, and Confluent's the last undeleted version.
    // Confluent's associations have random GUIDs.
    const parsed = ({ key, value }: EncodedRecord): unknown[] => [
      key,
      JSON.parse(value ?? 'null', (name, field: unknown) =>
        (name === 'version' && key.includes('DELETE_SUBJECT')) || (name === 'guid' && key.includes('ASSOC'))
          ? undefined
          : field,
      ),
    ];
    const written = registry.records.filter(({ key }) => !key.includes('__last_id'));
    assert.deepEqual(written.map(parsed), recordsOf(part).map(parsed));
  });

  test(`${part}: serves what Confluent's registry has written, also after compaction`, () => {
    const records = recordsOf(part);
    const last = new Map(records.map((record) => [record.key, record]));
    const compacted = records.filter((record) => last.get(record.key) === record && record.value !== null);
    const responses = recorded<RecordedResponse>(`${part}-responses`).slice(-finalReads.length);
    for (const topic of [records, compacted]) compare(new MemoryRegistry(topic), finalReads, responses);
  });
}
