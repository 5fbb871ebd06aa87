import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { requireKafkaJvm } from '../../../../../tests/harness/kafka-jvm/jvm.ts';
import { SEED } from '../../../../../tests/harness/seeds.ts';
import { assertAsJava, inputOf, JAVA_PROGRAM, randomCases } from './comparison.ts';

test(`20,000 patterns of seed ${SEED} give the results of a live JVM, or are rejected`, async (t) => {
  const jvm = await requireKafkaJvm(t);
  if (jvm === undefined) return;
  const cases = randomCases(SEED, 20_000);
  const classes = await jvm.compile(fileURLToPath(JAVA_PROGRAM));
  const { stdout } = await jvm.runClass('JavaRegex', [], { classes, input: inputOf(cases) });
  assert.ok(assertAsJava(cases, stdout.trimEnd().split('\n')).length < 1200);
});
