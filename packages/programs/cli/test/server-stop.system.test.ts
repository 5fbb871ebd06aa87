/**
 * Which of several nodes kafka-server-stop.sh stops. Sleeping processes stand in for them, and a script for `ps`, so
 * that other nodes are safe.
 */
import assert from 'node:assert/strict';
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { promisify } from 'node:util';
import { until } from '../../../../tests/harness/eventually.ts';
import { needsLinux } from '../../../../tests/harness/platforms.ts';

const script = join(import.meta.dirname, '../../../..', 'bin', 'kafka-server-stop.sh');

/** The bundle, the single executable, and a link to that. */
const COMMANDS = [
  'node /opt/skarab.mjs kafka-server-start',
  '/opt/my programs/bin/skarab kafka-server-start',
  'bin/kafka-server-start.sh',
];

/**
 * Starts a broker with ID 1, a controller with ID 2, and a node with both roles and ID 3; returns how to stop some of
 * them.
 */
function startNodes(t: TestContext) {
  const directory = mkdtempSync(join(tmpdir(), 'server-stop-'));
  const nodes = new Map<number, ChildProcess>();
  t.after(() => {
    for (const node of nodes.values()) node.kill('SIGKILL');
    rmSync(directory, { recursive: true });
  });

  const lines = ['broker', 'controller', 'broker, controller'].map((roles, i) => {
    writeFileSync(join(directory, `${i + 1}.properties`), `process.roles = ${roles}\nnode.id=${i === 2 ? 9 : i + 1}`);
    const node = spawn('sleep', ['60'], { cwd: directory });
    nodes.set(i + 1, node);
    const override = i === 2 ? ' --override node.id=3' : '';
    return `echo '${node.pid} ${COMMANDS[i]} ${i + 1}.properties${override}'\n`;
  });
  const ps = join(directory, 'ps');
  writeFileSync(ps, `#!/bin/sh\n${lines.join('')}`);
  chmodSync(ps, 0o755);

  const env = { ...process.env, PATH: `${directory}:${process.env['PATH']}` };
  return async (...args: string[]): Promise<{ stdout: string; stopped: number[] }> => {
    const { stdout } = await promisify(execFile)(script, args, { env }).catch((error) => error as { stdout: string });
    // The signal has been sent, but the process may still exist. It ends by the first fatal signal that it received.
    const ended = Array.from(nodes, async ([id, node]) => {
      node.kill('SIGVTALRM');
      await until(() => node.signalCode);
      return node.signalCode === 'SIGTERM' ? [id] : [];
    });
    return { stdout, stopped: (await Promise.all(ended)).flat() };
  };
}

test('kafka-server-stop.sh stops nodes by ID, by role, or all', needsLinux, async (t) => {
  const stop = (...args: string[]) => startNodes(t)(...args);
  assert.deepEqual(await stop('--node-id=7'), { stdout: 'No kafka server to stop\n', stopped: [] });
  assert.deepEqual((await stop('--process-role=controller', '--node-id=1')).stopped, [1]);
  assert.deepEqual((await stop('--process-role=controller')).stopped, [2, 3]);
  assert.deepEqual((await stop()).stopped, [1, 2, 3]);
});
