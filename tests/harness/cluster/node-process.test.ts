// Needs bash.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { scratchDirectory } from '../raw-client/brokers.ts';
import { NodeProcess } from './node-process.ts';

/** Starts a stand-in for a node, which runs `onStop` when it receives SIGTERM. */
async function startNode(t: TestContext, onStop: string): Promise<NodeProcess> {
  const directory = await scratchDirectory(t);
  const script = join(directory, 'start.sh');
  const body = `trap '${onStop}' TERM; echo '[1] Kafka Server started'; while true; do sleep 0.05; done`;
  writeFileSync(script, `#!/usr/bin/env bash\n${body}\n`, { mode: 0o755 });

  const distribution = { bin: () => script };
  const node = new NodeProcess({ id: 1, distribution, port: 1, controllerPort: 2, directory, properties: {} });
  await node.start();
  return node;
}

test('stop resolves only if the node exits with code 0', async (t) => {
  await (await startNode(t, 'exit 0')).stop();
  await assert.rejects((await startNode(t, 'exit 1')).stop(), /did not shut down cleanly.*exit code 1/s);
});

test('stop kills a node that hangs, and rejects', async (t) => {
  const node = await startNode(t, ':');
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const stopped = node.stop();
  t.mock.timers.runAll();
  await assert.rejects(stopped, /did not shut down cleanly.*SIGKILL/s);
});
