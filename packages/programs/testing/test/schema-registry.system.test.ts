import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { startBroker } from '@skarab/testing';

test('a broker with a schema registry resets it, and does not keep the process alive', async () => {
  await using broker = await startBroker({ schemaRegistry: true });
  const url = `${broker.schemaRegistryUrl}/subjects`;
  const headers = { 'content-type': 'application/json' };
  const register = () => fetch(`${url}/s/versions`, { method: 'POST', headers, body: '{"schema":"\\"int\\""}' });
  assert.match(await (await register()).text(), /^\{"id":1,/);
  assert.deepEqual(await (await fetch(url)).json(), ['s']);
  await broker.reset();
  assert.deepEqual(await (await fetch(url)).json(), []);
  assert.match(await (await register()).text(), /^\{"id":1,/);
  const program = `
    import { startBroker } from '@skarab/testing';
    const { schemaRegistryUrl } = await startBroker({ schemaRegistry: true });
    await (await fetch(schemaRegistryUrl)).text();`;
  execFileSync(process.execPath, ['--input-type=module', '-e', program], { cwd: import.meta.dirname });
});

test('the address of a missing schema registry is an error', async () => {
  await using broker = await startBroker();
  assert.throws(() => broker.schemaRegistryUrl, { code: 'STATE' });
});
