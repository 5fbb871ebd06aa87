/** Compares our responses to the script with those that Confluent's REST Proxy 8.3.1 gave. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { compareWithDescription } from '../described-api.ts';
import { gateway } from '../running-gateway.ts';
import { differences, OTHER_TEXTS } from './differences.ts';
import { type Outcome, Player } from './player.ts';
import { script } from './script.ts';

/** Returns Confluent's response, with our messages substituted wherever the messages may differ. */
function withOurTexts(theirs: unknown, ours: unknown, name = ''): unknown {
  if (['message', 'error'].includes(name) && typeof theirs === 'string' && typeof ours === 'string')
    return ours !== '' && OTHER_TEXTS.some((text) => text.test(theirs)) ? ours : theirs;
  if (typeof theirs !== 'object' || theirs === null) return theirs;
  const entries = Object.entries(theirs).map(([key, value]) => [key, withOurTexts(value, Object(ours)[key], key)]);
  return Array.isArray(theirs) ? entries.map(([, value]) => value) : Object.fromEntries(entries);
}

/** Their errors of routing have no content type. */
function expectedOf([request, status, type, ...body]: Outcome, ours: Outcome): unknown {
  return withOurTexts([request, status, type === '' && status >= 400 ? ours[2] : type, ...body], ours);
}

for (const [part, steps] of Object.entries(script))
  test(`responds as Confluent's REST Proxy does: ${part}`, async () => {
    const lines = readFileSync(new URL(`recorded/${part}.jsonl`, import.meta.url), 'utf8')
      .trimEnd()
      .split('\n');
    assert.equal(lines.length, steps.length);

    const player = await Player.open(gateway.url);
    const described = new Set<string>();

    for (const [i, step] of steps.entries()) {
      const place = `${part}:${i + 1}`;
      const { outcome, made } = await player.play(step);
      const expected = expectedOf(JSON.parse(lines[i]!), outcome);
      if (place in differences) {
        assert.notDeepEqual(outcome, expected, `${place} does not differ any more`);
        assert.equal(Object(outcome[3]).error_code ?? outcome[1], differences[place], place);
        continue;
      }
      assert.deepEqual({ [place]: outcome }, { [place]: expected });

      // Later requests of a kind have forms that are accepted, but not described.
      const kind = `${step[0]} ${made.status}`;
      if (made.method !== 'HEAD') await compareWithDescription(described.has(kind) ? { ...made, request: '' } : made);
      described.add(kind);
    }
  });
