import assert from 'node:assert/strict';
import { test } from 'node:test';
import { recordedOutput } from '../../../../tests/harness/recordings.ts';
import { converterCases } from './comparison/converter-cases.ts';
import { runCase } from './comparison/run-case.ts';
import { transformCases } from './comparison/transform-cases.ts';

/** Before Java 19, a large float can have more digits than it needs (JDK-4511638). The value is the same. */
const withShortFloats = (text = ''): string =>
  text.replace(/\b\d\.\d{1,8}E(?:[7-9]|1\d)\b/g, (float) => String(Math.fround(Number(float))));

test('converters, transforms and predicates give the results of the JVM', async (t) => {
  const cases = [...converterCases, ...transformCases];
  const lines = cases.map((one) => JSON.stringify(one));
  const expected = await recordedOutput(t, new URL('comparison/Plugins.java', import.meta.url), lines.join('\n'));
  assert.equal(expected.length, cases.length);
  assert.ok(expected.filter((result) => result === 'error').length < cases.length / 3, 'most cases must succeed');
  const differences = cases.flatMap((one, index) => {
    const result = runCase(one);
    return withShortFloats(result) === withShortFloats(expected[index])
      ? []
      : [`${lines[index]}\n  JVM:  ${expected[index]}\n  ours: ${result}`];
  });
  assert.equal(differences.length, 0, differences.join('\n'));
});
