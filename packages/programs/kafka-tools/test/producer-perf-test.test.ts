/** The records that `kafka-producer-perf-test.sh` writes. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Kafka, text } from '@skarab/client';
import { runProgram } from '@skarab/command-line/testing';
import { startBroker } from '@skarab/testing';
import { toolScript } from '../src/kafka-tool.ts';
import { producerPerfTestTool } from '../src/producer-perf-test/producer-perf-test-tool.ts';

test('writes keys in turn or at random, and the same records for the same seed', async () => {
  await using broker = await startBroker();
  const { bootstrapServers } = broker;
  const written = async (topic: string, options: string): Promise<string[]> => {
    const call = `--bootstrap-server ${bootstrapServers} --topic ${topic} --num-records 5 --throughput -1 ${options}`;
    await runProgram(toolScript(producerPerfTestTool), call.split(' '));
    await using consumer = new Kafka({ bootstrapServers }).consumer({ key: text, value: text });
    consumer.assign([{ topic, partition: 0, offset: 0 }]);
    const records: string[] = [];
    for await (const { key, value } of consumer) if (records.push(`${key}=${value}`) === 5) break;
    return records;
  };

  const inTurn = await written('a', '--payload-monotonic --key-distribution range --record-key-range 3');
  assert.deepEqual(inTurn, ['0=0', '1=1', '2=2', '0=3', '1=4']);
  const random = '--record-size 4 --key-distribution random --record-key-range 1000 --random-seed';
  const first = await written('b', `${random} 7`);
  assert.match(first.join(' '), /^(\d{1,3}=[A-Z]{4} ?){5}$/);
  assert.deepEqual(await written('c', `${random} 7`), first);
  assert.notDeepEqual(await written('d', `${random} 8`), first);
});
