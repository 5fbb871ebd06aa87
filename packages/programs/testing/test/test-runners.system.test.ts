/** How brokers behave inside the processes of test runners. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { type TestContext, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { startBroker } from '@skarab/testing';
import { Kafka, logLevel } from 'kafkajs';

/** Replaces global functions, as test runners do. Brokers must not use the replacements. */
const mocks: Readonly<Record<string, (t: TestContext) => void>> = {
  setTimeout: (t) => t.mock.timers.enable({ apis: ['setTimeout'] }),
  setInterval: (t) => t.mock.timers.enable({ apis: ['setInterval'] }),
  setImmediate: (t) => t.mock.timers.enable({ apis: ['setImmediate'] }),
  Date: (t) => t.mock.timers.enable({ apis: ['Date'] }),
  queueMicrotask: (t) => t.mock.method(globalThis, 'queueMicrotask', () => {}),
  'performance.now': (t) => t.mock.method(performance, 'now', () => 0),
};

for (const [name, mock] of Object.entries(mocks)) {
  test(`brokers start, serve and stop while a test mocks ${name}`, async (t) => {
    const broker = await startBroker({ topics: ['orders'] });
    const kafka = new Kafka({ brokers: [broker.bootstrapServers], logLevel: logLevel.NOTHING });
    const producer = kafka.producer();
    await producer.connect();
    mock(t);
    const [result] = await producer.send({ topic: 'orders', messages: [{ value: 'one' }] });
    assert.equal(result?.baseOffset, '0');
    await producer.disconnect();
    const another = await startBroker({ topics: ['events'] });
    await Promise.all([another.close(), broker.close()]);
  });
}

/** Runs a program in a separate process until it exits; returns its output. */
async function run(t: TestContext, program: string): Promise<string> {
  const cwd = fileURLToPath(new URL('..', import.meta.url));
  const imports = "import { startBroker, startCluster } from '@skarab/testing';";
  const flags = ['--no-warnings', '--input-type=module'];
  const child = spawn(process.execPath, [...flags, '-e', `${imports}${program}`], { cwd });
  t.after(() => child.kill('SIGKILL'));
  let output = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.on('data', (text) => {
      output += text;
    });
  }
  const [code] = await once(child, 'close');
  assert.equal(code, 0, output);
  return output;
}

test('the process can exit after a failed start', async (t) => {
  const program = "await startBroker({ topics: ['not a name!'] }).catch(({ message }) => console.log(message));";
  assert.match(await run(t, program), /Topic name is invalid: 'not a name!'/);
});

test('the process can exit while a broker is open', async (t) => {
  const program = `
    const broker = await startBroker({ topics: ['orders'] });
    await broker.restart();
    await broker.createTopic({ topic: 'events' });
    console.log('done');`;
  assert.equal(await run(t, program), 'done\n');
});

test('the process can exit while a cluster is open', async (t) => {
  const program = `
    const cluster = await startCluster({ topics: ['orders'] });
    await cluster.kill(1);
    await cluster.start(1);
    await cluster.untilInSync(['orders']);
    console.log('done');`;
  assert.equal(await run(t, program), 'done\n');
});
