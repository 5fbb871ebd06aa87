import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { startBroker } from '@skarab/testing';
import { needsLinux } from '../../../../tests/harness/platforms.ts';

const main = join(import.meta.dirname, '../src/main.ts');

test('all records of the console consumer reach a slow reader of its pipe', needsLinux, async () => {
  await using broker = await startBroker({ topics: ['big'] });
  await broker.produce('big', Array(500).fill('x'.repeat(1000)));
  const consume = `"$0" "$1" kafka-console-consumer --bootstrap-server "$2" --topic big --from-beginning --max-messages 500`;
  // The shell reads a pipe byte by byte, which is far slower than the consumer writes.
  const script = `${consume} | { count=0; while read -r _; do count=$((count + 1)); done; echo $count; }`;
  const { stdout } = await promisify(execFile)('bash', ['-c', script, process.execPath, main, broker.bootstrapServers]);
  assert.equal(stdout, '500\n');
});
