/** Runs the curl lines of docs/gateway. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { GatewayServer } from '@skarab/gateway';
import { startBroker } from '@skarab/testing';

const recipes = new URL('../../../../docs/gateway/README.md', import.meta.url);
/** The exit code of curl when its time limit ends a stream. */
const TIMED_OUT = 28;

test('the curl lines of the documentation work', async () => {
  await using broker = await startBroker({
    topics: ['orders'],
    config: { 'group.share.assignment.interval.ms': '0' },
  });
  await using gateway = await GatewayServer.start({ kafka: await broker.client(), port: 0 });
  const blocks = readFileSync(recipes, 'utf8').matchAll(/^```sh\n(.*?)^```/gms);
  const commands = [...blocks].flatMap(([, block]) => block!.replaceAll('\\\n', '').match(/^curl .*$/gm) ?? []);
  assert.ok(commands.length > 8);
  for (const command of commands) {
    const isStream = command.startsWith('curl -N');
    const line = command
      .replace('http://localhost:8082', gateway.url)
      .replace('curl', `curl -sS --fail-with-body -m ${isStream ? 1 : 30}`);
    const { stdout, code } = await promisify(execFile)('sh', ['-c', line]).then(
      (result) => ({ ...result, code: 0 }),
      (error: { readonly stdout: string; readonly code: number }) => error,
    );
    assert.equal(code, isStream ? TIMED_OUT : 0, `${command}\n${stdout}`);
    assert.match(stdout, isStream ? /^data: \{/m : /^\{.*"offset":\d/, command);
  }
});
