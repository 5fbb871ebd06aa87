/** Runs the curl lines of docs/gateway. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { GatewayServer } from '@skarab/gateway';
import { startBroker } from '@skarab/testing';

const recipes = new URL('../../../../docs/gateway/README.md', import.meta.url);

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
      .replace('curl', 'exec curl -sS --fail-with-body');
    const curl = spawn('sh', ['-c', line], { stdio: ['ignore', 'pipe', 'inherit'] });
    let stdout = '';
    curl.stdout.on('data', (chunk) => {
      stdout += chunk;
      if (isStream && /^data: \{/m.test(stdout)) curl.kill();
    });
    assert.deepEqual(await once(curl, 'close'), isStream ? [null, 'SIGTERM'] : [0, null], `${command}\n${stdout}`);
    if (!isStream) assert.match(stdout, /^\{.*"offset":\d/, command);
  }
});
