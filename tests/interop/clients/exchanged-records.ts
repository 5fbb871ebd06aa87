/** Our client, Java's and librdkafka read each other's records: all codecs, headers, timestamps and transactions. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { Kafka, text } from '@skarab/client';
import type { KafkaJvm } from '../../harness/kafka-jvm/jvm.ts';
import { requireThirdParty, runProgram } from '../harness.ts';
import { JavaProcess } from '../jvm-tools/java-process.ts';

const TOPIC = 'exchanged';
const CODECS = ['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const;
const TIMESTAMP = 1_700_000_000_000;

export async function testExchange(t: TestContext, jvm: KafkaJvm, bootstrapServers: string): Promise<void> {
  const software = await requireThirdParty(t, 'python');
  if (software === undefined) return;
  const kafka = new Kafka({ bootstrapServers });
  const runPython = async (...args: readonly string[]): Promise<string[]> => {
    const program = join(import.meta.dirname, '../python/exchanged_records.py');
    const { code, stdout, stderr } = await runProgram(software.python, [program, bootstrapServers, TOPIC, ...args], {});
    assert.equal(code, 0, stderr);
    return stdout.split('\n').slice(0, -1);
  };

  await write(kafka);
  await runPython();
  const expected = ['ours', 'python', 'java'].flatMap((key) =>
    CODECS.map((codec) => `${key}|${codec}${' é'.repeat(100)}|twice=1,twice=2,none=null|${TIMESTAMP}`),
  );
  const classes = await jvm.compile(join(import.meta.dirname, '../jvm-tools/java/ExchangedRecords.java'));
  const args = ['ExchangedRecords', bootstrapServers, TOPIC, String(expected.length)];
  const java = new JavaProcess(t, jvm, 'kafka-run-class', args, classes);
  const printed: string[] = [];
  java.onLine((line) => printed.push(line));
  await java.until(async () => printed.includes('written'), 'Java’s client has written');
  assert.equal(await java.finish(), 0, java.output);
  assert.deepEqual(printed, ['written', ...expected]);
  assert.deepEqual(await read(kafka, expected.length), expected);
  assert.deepEqual(await runPython(String(expected.length)), expected);
}

async function write(kafka: Kafka): Promise<void> {
  for (const compression of CODECS) {
    await using producer = kafka.producer({ compression, transactionalId: `ours-${compression}` });
    for (const value of ['aborted', `${compression}${' é'.repeat(100)}`]) {
      const transaction = await producer.beginTransaction();
      const headers = [
        ['twice', '1'],
        ['twice', '2'],
        ['none', null],
      ] as const;
      await transaction.send({ topic: TOPIC, partition: 0, timestamp: TIMESTAMP, key: 'ours', value, headers });
      await (value === 'aborted' ? transaction.abort() : transaction.commit());
    }
  }
}

async function read(kafka: Kafka, count: number): Promise<string[]> {
  await using consumer = kafka.consumer({ key: text, value: text, isolationLevel: 'read_committed' });
  consumer.assign([{ topic: TOPIC, partition: 0, offset: 0 }]);
  const lines: string[] = [];
  for await (const { key, value, headers, timestamp } of consumer) {
    const described = headers.map((header) => `${header.key}=${header.value}`);
    lines.push([key, value, described, timestamp].join('|'));
    if (lines.length === count) break;
  }
  return lines;
}
