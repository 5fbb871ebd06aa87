/** Runs the tests of @skarab/client and @skarab/kafkajs on JVM Kafka; see tests/harness/client-tests. */
import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { JVM_SUFFIXES, JVM_VARIABLE } from '../../harness/client-tests/both-brokers.ts';
import { importClusterTests } from '../../harness/client-tests/both-clusters.ts';
import { startJvmBroker } from '../../harness/client-tests/jvm-broker.ts';
import { JvmCluster, startJvmCluster } from '../../harness/client-tests/jvm-cluster.ts';
import { requireKafkaJvm } from '../../harness/kafka-jvm/jvm.ts';
import { runProgram } from '../harness.ts';

const root = join(import.meta.dirname, '../../..');

/** Returns the files in which the pattern matches, and the number of all matches. */
function testsLike(pattern: RegExp): { files: string[]; count: number } {
  const countIn = (file: string): number => readFileSync(file, 'utf8').match(pattern)?.length ?? 0;
  const files = globSync(join(root, 'packages/clients/{client,kafkajs}/test/*.test.ts')).filter(
    (file) => countIn(file) > 0,
  );
  return { files, count: files.reduce((sum, file) => sum + countIn(file), 0) };
}

const STAGES = [
  { pattern: /^test(OnBoth|WithFaults)\(/gm, suffix: JVM_SUFFIXES.together, concurrency: 2 },
  { pattern: /^testAlone\(/gm, suffix: JVM_SUFFIXES.alone, concurrency: 1 },
];

test('the tests of our clients pass on JVM Kafka', async (t) => {
  const jvm = await requireKafkaJvm(t);
  if (jvm === undefined) return;
  const access = await startJvmBroker(jvm, (stop) => t.after(stop));

  // With NODE_TEST_CONTEXT, Node.js would take the new process for a part of this test, and run nothing.
  const env = { [JVM_VARIABLE]: JSON.stringify(access), NODE_TEST_CONTEXT: undefined };
  const options = ['--test', '--test-timeout=120000', '--test-force-exit', '--test-reporter=spec'];

  for (const { pattern, suffix, concurrency } of STAGES) {
    const { files, count } = testsLike(pattern);
    const { code, stdout, stderr } = await runProgram(
      process.execPath,
      [...options, `--test-concurrency=${concurrency}`, `--test-name-pattern=${suffix}$`, ...files],
      { env, timeoutMs: 540_000 },
    );
    assert.equal(code, 0, stdout + stderr);
    const passed = stdout.split('\n').filter((line) => line.includes(`${suffix} (`));
    for (const line of passed) t.diagnostic(line);
    assert.equal(passed.length, count);
  }
});

test('the tests of our clients pass on a cluster of JVM Kafka', async (t) => {
  const jvm = await requireKafkaJvm(t);
  if (jvm === undefined) return;
  const { files, count } = testsLike(/^testOnClusters\(/gm);
  const tests = await importClusterTests(files);
  assert.equal(tests.length, count);
  const processes = await startJvmCluster(jvm, (stop) => t.after(stop));
  for (const { name, body } of tests)
    await t.test(name, async () => {
      await using cluster = await JvmCluster.open(processes);
      await body(cluster);
    });
});
