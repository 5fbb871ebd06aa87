/**
 * Compares our codecs with Kafka's own, with a few random messages for each schema and version. For more: `node
 * packages/shared/protocol/test/oracle/main.ts --full`.
 */
import { strict as assert } from 'node:assert';
import { test } from 'node:test';
import { seededRandom } from '@skarab/base';
import { requireKafkaJvm } from '../../../../tests/harness/kafka-jvm/jvm.ts';
import { SEED } from '../../../../tests/harness/seeds.ts';
import { readCorpus } from './fuzz/corpus.ts';
import { checkSubject } from './oracle/check.ts';
import { checkDamaged } from './oracle/check-damaged.ts';
import { CodecOracle } from './oracle/codec-oracle.ts';
import { loadSubjects } from './oracle/subjects.ts';

test('reads, writes and rejects messages like Kafka', async (t) => {
  const jvm = await requireKafkaJvm(t);
  if (jvm === undefined) return;
  const oracle = await CodecOracle.start(jvm);
  t.after(() => oracle.close());
  const subjects = loadSubjects(jvm.libs);
  assert.equal(subjects.length, 278);
  for (const subject of subjects) {
    const { low, high } = subject.schema.validVersions!;
    assert.equal(await checkSubject(subject, oracle, { seed: SEED, messages: 3 }), (high - low + 1) * 4);
  }
  const { equal, refused, stricter } = await checkDamaged(readCorpus(), subjects, oracle, seededRandom(SEED), 5_000);
  t.diagnostic(`damaged: ${equal} equal, ${refused} rejected by both, ${stricter} rejected only by us`);
});
