import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { runProgram } from '@skarab/command-line/testing';
import { serviceCommand } from '../src/service/service-command.ts';
import { SERVICES } from '../src/service/services.ts';
import { skarab } from '../src/skarab.ts';

const program = skarab(SERVICES.map(serviceCommand), '1.2.3');

test('options override variables, which override the file', async (t) => {
  const directory = await mkdtemp(join(tmpdir(), 'gateway-'));
  t.after(() => rm(directory, { recursive: true }));
  const file = join(directory, 'gateway.properties');
  await writeFile(file, 'listeners=of-file');
  const failureOf = async (env: Record<string, string>, ...args: string[]): Promise<string> =>
    (await runProgram(program, ['gateway', '--config', file, ...args], { env })).stderr;
  assert.match(await failureOf({}), /of-file/);
  assert.match(await failureOf({ KAFKA_REST_LISTENERS: 'of-variable' }), /of-variable/);
  const env = { KAFKA_REST_LISTENERS: 'http://127.0.0.1:0', KAFKA_REST_BOOTSTRAP_SERVERS: 'of-variable' };
  assert.match(await failureOf(env), /of-variable/);
  assert.match(await failureOf(env, '--bootstrap-server', 'of-option'), /of-option/);
});

test('handles SIGHUP, which would otherwise end the process', async () => {
  const listeners: (() => void)[] = [];
  // With an invalid address, no server is left behind.
  await runProgram(program, ['gateway', '--listen-addr', 'none'], { onHangup: (one) => void listeners.push(one) });
  assert.equal(listeners.length, 1);
});
