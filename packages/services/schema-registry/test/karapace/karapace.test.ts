/** Compares this registry with the recorded responses of Karapace. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { MemoryRegistry } from '../memory-registry.ts';
import { requests } from './requests.ts';

type Json = null | boolean | number | string | readonly Json[] | { readonly [name: string]: Json };

const responses = JSON.parse(readFileSync(new URL('responses.json', import.meta.url), 'utf8')) as [number, Json][];

/**
 * Returns whether ours has everything that theirs has. Lists may differ in their order, and schemas in that of their
 * attributes.
 */
function contains(ours: unknown, theirs: Json): boolean {
  if (ours === theirs || theirs === null) return true;
  if (typeof ours === 'string' && /^[{["]/.test(ours))
    return contains(JSON.parse(ours), typeof theirs === 'string' ? (JSON.parse(theirs) as Json) : theirs);
  if (typeof ours !== 'object' || typeof theirs !== 'object') return false;
  if (Array.isArray(ours) && Array.isArray(theirs))
    return ours.length === theirs.length && theirs.every((one) => ours.some((own) => contains(own, one)));
  return Object.entries(theirs).every(([name, value]) => contains((ours as Record<string, unknown>)[name], value));
}

test('responds as Karapace, except where the list of requests says why not', () => {
  const registry = new MemoryRegistry();
  for (const [i, [request, body, difference]] of requests.entries()) {
    const ours = registry.call(request, body);
    const [status, theirs] = responses[i]!;
    const { error_code: code } = theirs as { readonly error_code?: number };
    // Karapace has the code of Confluent's older releases for an incompatible schema.
    const isSame = status < 400 ? contains(ours, theirs) : String(ours).startsWith(`${code === 409 ? 40901 : code} `);
    assert.equal(isSame, difference === undefined, `${request} ${JSON.stringify([body, ours, theirs])}`);
  }
});
