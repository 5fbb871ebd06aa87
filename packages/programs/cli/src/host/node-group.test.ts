import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { type Clock, silentLogger, systemClock } from '@skarab/base';
import type { FromNode } from './messages.ts';
import { type Member, NodeGroup } from './node-group.ts';

/** Three nodes without processes. The first is the voter, and the third is new. */
function host() {
  const events = new Set<string>();
  const nodes = new Map<number, { emit: (message: FromNode) => void; exit: (result: number | string) => void }>();

  const members = [1, 2, 3].map(
    (id): Member => ({
      id,
      isVoter: id === 1,
      isNew: id === 3,
      start(emit) {
        const { promise: ended, resolve: exit } = Promise.withResolvers<number | string>();
        nodes.set(id, { emit, exit });
        events.add(`start ${id}`);
        return { ended, send: ({ kind }) => events.add(`${kind} ${id}`), kill: () => events.add(`kill ${id}`) };
      },
    }),
  );

  const timers: (() => void)[] = [];
  const clock: Clock = {
    ...systemClock,
    after: (_ms, callback) => {
      timers.push(callback);
      return { cancel: () => {} };
    },
  };
  const group = new NodeGroup(members, (text) => events.add(text.split('\n')[0]!), clock, silentLogger);

  const take = (): string[] => {
    const taken = [...events];
    events.clear();
    return taken;
  };

  const notify = (text: string, ...ids: number[]): string[] => {
    for (const id of ids) nodes.get(id)!.emit({ kind: 'notification', text });
    return take();
  };

  const exit = async (id: number, result: number | string): Promise<string[]> => {
    nodes.get(id)!.exit(result);
    await turn();
    return take();
  };
  return { group, code: group.run(), nodes, timers, take, notify, exit };
}

test('starts a new node after the first, and is ready and alive only when all nodes are', () => {
  const { group, take, notify } = host();
  assert.deepEqual(take(), ['start 1', 'start 2']);
  assert.deepEqual(notify('READY=1', 2, 1), ['start 3']);
  assert.deepEqual(notify('EXTEND_TIMEOUT_USEC=1', 3), ['EXTEND_TIMEOUT_USEC=1']);
  assert.deepEqual(notify('READY=1', 3), ['READY=1']);
  assert.deepEqual(notify('WATCHDOG=1', 1, 2, 1, 2), []);
  assert.deepEqual(notify('WATCHDOG=1', 3), ['WATCHDOG=1']);
  assert.deepEqual(notify('WATCHDOG=1', 3), []);
  group.reload();
  assert.deepEqual(take(), ['reload 1', 'reload 2', 'reload 3']);
});

test('a signal to any node stops the brokers, and then the voter', async () => {
  const { code, nodes, take, notify, exit } = host();
  notify('READY=1', 1, 2, 3);
  nodes.get(1)!.emit({ kind: 'signal', signal: 'SIGTERM' });
  assert.deepEqual(take(), ['stop 2', 'stop 3']);
  assert.ok(!(await exit(2, 0)).includes('stop 1'));
  assert.deepEqual(await exit(3, 0), ['stop 1']);
  await exit(1, 0);
  assert.equal(await code, 0);
});

test('Ctrl+C during the start is no failure, and starts no further node', async () => {
  const { code, notify, exit } = host();
  await exit(2, 'SIGINT');
  assert.deepEqual(notify('READY=1', 1), []);
  await exit(1, 0);
  assert.equal(await code, 0);
});

test('when a node ends unasked, the others are stopped, and killed if they hang', async () => {
  for (const result of ['SIGKILL', 1, 0]) {
    const { code, timers, take, notify, exit } = host();
    notify('READY=1', 1, 2, 3);
    assert.deepEqual(await exit(3, result), ['stop 2']);
    timers[0]!();
    assert.deepEqual(take(), ['kill 1', 'kill 2']);
    await exit(1, 'SIGKILL');
    await exit(2, 'SIGKILL');
    assert.equal(await code, 1);
  }
});
