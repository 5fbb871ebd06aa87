/** A node with memory storage in this process responds to the same scripts with the same transcripts. */
import { test } from 'node:test';
import { startInMemoryNode } from '../../../../tests/harness/in-memory-node.ts';
import { brokerProperties, scripts } from './scripts/index.ts';
import { expectAsJvm, transcribe } from './transcript/script.ts';

test('responds as JVM Kafka with memory storage', async (t) => {
  const node = await startInMemoryNode('/memory', brokerProperties('/memory'));
  t.after(() => node.stop());
  for (const script of scripts) {
    await t.test(script.name, async () => expectAsJvm(script, await transcribe(script, node)));
  }
});
