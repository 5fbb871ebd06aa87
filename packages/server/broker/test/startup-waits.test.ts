/** Tests what a node says when its start waits for another process. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { describe, type TestContext, test } from 'node:test';
import { type Logger, silentLogger } from '@skarab/base';
import type { Dialer } from '@skarab/connections';
import { eventually } from '../../../../tests/harness/eventually.ts';
import { startInMemoryNode } from '../../../../tests/harness/in-memory-node.ts';
import { freePort } from '../../../../tests/harness/ports.ts';

const TIMEOUT = 'initial.broker.registration.timeout.ms';

/** Begins to start a node, which ends with the test. */
function launch(t: TestContext, properties: Record<string, string>, dialer?: Dialer) {
  const warnings: string[] = [];
  const logger: Logger = { ...silentLogger, warn: (_, line) => warnings.push(line), child: () => logger };
  const stopping = new AbortController();
  const started = startInMemoryNode(
    '/memory',
    { 'log.dirs': '/memory', 'controlled.shutdown.enable': 'false', [TIMEOUT]: '3600000', ...properties },
    { logger, signal: stopping.signal, ...(dialer && { dialer }) },
  );
  const node = started.catch(() => undefined);
  t.after(async () => {
    stopping.abort();
    await (await node)?.stop();
  });
  return {
    started,
    warns: (pattern: string) => eventually(() => assert.match(warnings.join('\n'), new RegExp(pattern))),
  };
}

/** Returns the properties of node 2, which looks for the quorum at a port of this machine. */
async function joining(port: number, role: 'broker' | 'controller' = 'broker') {
  const listeners = `${role === 'broker' ? 'PLAINTEXT' : 'CONTROLLER'}://127.0.0.1:${await freePort()}`;
  return {
    'node.id': '2',
    'process.roles': role,
    listeners,
    'advertised.listeners': listeners,
    'controller.quorum.bootstrap.servers': `127.0.0.1:${port}`,
  };
}

async function listen(t: TestContext, onRequest: (socket: Socket) => void): Promise<number> {
  const server = createServer((socket) => socket.on('error', () => {}).once('data', () => onRequest(socket)));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => void server.close());
  return (server.address() as AddressInfo).port;
}

describe('a starting node', { concurrency: true }, () => {
  test('names a controller that refuses connections, and starts once it runs', async (t) => {
    const port = await freePort();
    const broker = launch(t, await joining(port));
    await broker.warns(`waiting for the metadata quorum: the controller at 127.0.0.1:${port} .*ECONNREFUSED`);
    const listeners = `CONTROLLER://127.0.0.1:${port}`;
    launch(t, { 'process.roles': 'controller', listeners, 'advertised.listeners': listeners });
    await broker.started;
  });

  test('names a controller whose packets are dropped', async (t) => {
    const blackHole: Dialer = { dial: () => ({ write() {}, close() {} }) };
    await launch(t, await joining(9), blackHole).warns('at 127.0.0.1:9 (has not responded|.*no connection after)');
  });

  test('names a port that speaks another protocol', async (t) => {
    const port = await listen(t, (socket) => socket.end());
    await launch(t, await joining(port)).warns(`at 127.0.0.1:${port} .*controller listener with the same security`);
  });

  test('names the port of a broker that was configured as a controller', async (t) => {
    const { port } = await launch(t, {}).started;
    await launch(t, await joining(port)).warns(`the controller at 127.0.0.1:${port} `);
  });

  test('fails after initial.broker.registration.timeout.ms without a quorum', async (t) => {
    const port = await freePort();
    const { started } = launch(t, { ...(await joining(port)), [TIMEOUT]: '500' });
    await assert.rejects(started, new RegExp(`timed out after 500 ms .* at 127.0.0.1:${port} `));
  });

  test('keeps waiting for the quorum if it is only a controller', async (t) => {
    const port = await freePort();
    await launch(t, { ...(await joining(port, 'controller')), [TIMEOUT]: '500' }).warns(`at 127.0.0.1:${port} `);
  });

  test('names the broker that has the same node.id', async (t) => {
    const { controllerPort } = await launch(t, { 'broker.session.timeout.ms': '3600000' }).started;
    const first = await joining(controllerPort!);
    await launch(t, first).started;
    await launch(t, await joining(controllerPort!)).warns(
      `register this broker: duplicate node.id 2: .* at ${new URL(first.listeners).host}`,
    );
  });

  test('names the active controller if it has the same node.id', async (t) => {
    const { controllerPort } = await launch(t, {}).started;
    await launch(t, { ...(await joining(controllerPort!)), 'node.id': '1' }).warns(`duplicate node.id 1`);
  });

  test('names an object store that does not respond, and starts without it', async (t) => {
    const endpoint = `http://127.0.0.1:${await listen(t, () => {})}`;
    const node = launch(t, {
      'remote.log.storage.system.enable': 'true',
      'rsm.config.url': `s3://archive?endpoint=${endpoint}`,
      'rsm.config.storage.aws.access.key.id': 'id',
      'rsm.config.storage.aws.secret.access.key': 'secret',
    });
    await node.started;
    await node.warns(`waiting for the object store at s3://archive .${endpoint}.: `);
  });
});
