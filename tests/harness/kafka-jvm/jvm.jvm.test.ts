import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { KAFKA_VERSION } from '@skarab/base';
import { requireKafkaJvm } from './jvm.ts';

test('runs a tool and returns its exit code, stdout and stderr', async (t) => {
  const jvm = await requireKafkaJvm(t);
  if (jvm === undefined) return;
  assert.deepEqual(await jvm.run('topics', ['--version']), { code: 0, stdout: `${KAFKA_VERSION}\n`, stderr: '' });
  const wrong = await jvm.run('kafka-storage.sh', ['nonsense']);
  assert.equal(wrong.code, 1);
  assert.equal(wrong.stdout, '');
  assert.match(wrong.stderr, /invalid {2}choice: {2}'nonsense'/);
});

test('compiles a Java file once per content', async (t) => {
  const jvm = await requireKafkaJvm(t);
  if (jvm === undefined) return;
  const directory = await mkdtemp(join(tmpdir(), 'jvm-test-'));
  t.after(() => rm(directory, { recursive: true }));
  const file = join(directory, 'Hello.java');
  await writeFile(
    file,
    'public class Hello { public static void main(String[] a) { System.out.print(org.apache.kafka.common.Uuid.METADATA_TOPIC_ID); } }',
  );
  const classes = await jvm.compile(file);
  assert.equal(await jvm.compile(file), classes);
  assert.equal((await jvm.runClass('Hello', [], { classes })).stdout, 'AAAAAAAAAAAAAAAAAAAAAQ');
});

test('starts a broker on free ports, on which the tools work', async (t) => {
  const jvm = await requireKafkaJvm(t);
  if (jvm === undefined) return;
  const broker = await jvm.startBroker();
  t.after(() => broker.stop());
  const tools = jvm.toolServer();
  t.after(() => tools.close());
  const args = ['--bootstrap-server', broker.bootstrapServers];
  const created = await tools.tool('topics', [...args, '--create', '--topic', 'x', '--partitions', '2']);
  assert.deepEqual(created, { code: 0, stdout: 'Created topic x.\n', stderr: '' });
  const listed = await jvm.run('topics', [...args, '--list']);
  assert.deepEqual(listed, { code: 0, stdout: 'x\n', stderr: '' });
  const produced = await tools.tool('console-producer', [...args, '--topic', 'x'], { input: 'one\ntwo\n' });
  assert.equal(produced.code, 0);
  const consumerArgs = [...args, '--topic', 'x', '--from-beginning', '--max-messages', '2'];
  const consumed = await tools.tool('console-consumer', consumerArgs);
  assert.deepEqual([consumed.code, consumed.stdout], [0, 'one\ntwo\n']);
  assert.match(consumed.stderr, /^Processed a total of 2 messages$/m);
});

test('the tool server returns the exit codes of tools that call System.exit', async (t) => {
  const jvm = await requireKafkaJvm(t);
  if (jvm === undefined) return;
  const tools = jvm.toolServer();
  t.after(() => tools.close());
  const wrong = await tools.tool('topics', ['--bogus']);
  const alone = await jvm.run('topics', ['--bogus']);
  const essence = ({ code, stdout, stderr }: typeof wrong) => ({ code, stdout, said: stderr.split('\n')[0] });
  assert.deepEqual(essence(wrong), essence(alone));
  assert.deepEqual(await tools.tool('configs', ['--version']), { code: 0, stdout: `${KAFKA_VERSION}\n`, stderr: '' });
});
