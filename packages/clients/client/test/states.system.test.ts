/**
 * Every public method of every handle in every state, as docs/client/states.md describes them. A new method fails these
 * tests until it is listed.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Admin, Consumer, Kafka, Producer, ShareConsumer, text } from '@skarab/client';
import { writeBatch } from '@skarab/client/batches';
import { FAST_GROUPS, Scene, take } from '@skarab/client/testing';
import { buildBatch } from '@skarab/records';
import { startBroker } from '@skarab/testing';
import { type Calls, checkStates } from '../../../../tests/harness/client-tests/state-table.ts';

function methodsOf({ prototype }: { readonly prototype: object }): string[] {
  const all = Object.entries(Object.getOwnPropertyDescriptors(prototype));
  return all
    .flatMap(([name, { value }]) => (name !== 'constructor' && typeof value === 'function' ? [name] : []))
    .sort();
}

async function openScene(): Promise<Scene & AsyncDisposable> {
  const broker = await startBroker({
    config: {
      ...FAST_GROUPS,
      'group.share.min.heartbeat.interval.ms': '50',
      'group.share.heartbeat.interval.ms': '50',
    },
  });
  const scene = new Scene(new Kafka({ bootstrapServers: broker.bootstrapServers, metricsPush: false }));
  return Object.assign(scene, { [Symbol.asyncDispose]: () => broker.close() });
}

let serial = 0;

test('a producer', async () => {
  await using scene = await openScene();
  await scene.write('t', 1, []);
  const record = { topic: 't', value: 'v' };

  const prepare = (isTransactional: boolean) => async (state: string) => {
    const handle = scene.kafka.producer(isTransactional ? { transactionalId: `p${serial++}` } : {});
    if (state === 'closing') void handle.close();
    if (state === 'closed') await handle.close();
    return { handle, end: () => handle.close() };
  };

  const states = ['open', 'closing', 'closed'];
  const delivery = () => ({ index: 0, onWritten() {}, onFailed() {} });
  const batch = () => buildBatch({ records: [{ timestamp: 1, key: null, value: null }] });

  const plain: Calls<Producer> = {
    send: [(p) => p.send(record), 'ok no no'],
    sendTogether: [(p) => p.sendTogether([{ ...record, partition: 0 }]), 'ok no no'],
    write: [(p) => p.write(record), 'ok no no'],
    writeTracked: [(p) => p.writeTracked(record, delivery()), 'ok no no'],
    writeEntry: [(p) => writeBatch(p, { topic: 't', partition: 0, bytes: batch() }, delivery()), 'ok no no'],
    drained: [(p) => p.drained(), 'ok ok ok'],
    flush: [(p) => p.flush(), 'ok ok no'],
    metrics: [(p) => p.metrics(), 'ok ok ok'],
    clientInstanceId: [(p) => p.clientInstanceId(), 'no no no'],
    close: [(p) => p.close(), 'ok ok ok'],
  };

  const transactional: Calls<Producer> = {
    transaction: [(p) => p.transaction(async () => {}), 'ok no no'],
    beginTransaction: [(p) => p.beginTransaction(), 'ok no no'],
  };
  assert.deepEqual(Object.keys({ ...plain, ...transactional }).sort(), methodsOf(Producer));
  await checkStates(states, prepare(false), plain);
  await checkStates(states, prepare(true), transactional);
});

test('a transaction', async () => {
  await using scene = await openScene();
  await scene.write('t', 1, []);
  const record = { topic: 't', value: 'v' };
  const next = { topic: 't', partition: 0, offset: 0 };
  const group = { groupId: 'g' };

  const prepare = async (state: string) => {
    const producer = scene.kafka.producer({ transactionalId: `t${serial++}` });
    const handle = await producer.beginTransaction();
    if (state === 'failed') await assert.rejects(handle.send({ topic: 't' } as never));
    if (state === 'committed' || state === 'succeeded') await handle.commit();
    if (state === 'aborted') await handle.abort();
    if (state === 'succeeded') await producer.beginTransaction();
    if (state === 'closed') await producer.close();
    if (state === 'ending') void handle.commit();
    return { handle, end: () => producer.close() };
  };

  const writes = 'ok INVALID_RECORD no no no no no';
  const calls: Calls<Awaited<ReturnType<typeof prepare>>['handle']> = {
    send: [(t) => t.send(record), writes],
    sendTogether: [(t) => t.sendTogether([{ ...record, partition: 0 }]), writes],
    write: [(t) => t.write(record), writes],
    consumed: [(t) => t.consumed({ next, group }), writes],
    sendOffsets: [(t) => t.sendOffsets([next], group), writes],
    commit: [(t) => t.commit(), writes],
    abort: [(t) => t.abort(), 'ok ok no no no no no'],
    drained: [(t) => t.drained(), 'ok ok ok no no no no'],
  };

  const { handle, end } = await prepare('open');
  assert.deepEqual(Object.keys(calls).sort(), Object.keys(handle).sort());
  await end();
  await checkStates(['open', 'failed', 'ending', 'committed', 'aborted', 'succeeded', 'closed'], prepare, calls);
});

test('a consumer', async () => {
  await using scene = await openScene();
  const options = await scene.filled('t', 1, 3);
  const partitions = [{ topic: 't', partition: 0 }];

  const prepare = async (state: string) => {
    const stop = new AbortController();
    const handle = scene.kafka.consumer({
      ...options,
      groupId: `c${serial++}`,
      signal: stop.signal,
      fetchMaxWaitMs: 10,
    });
    const release = state === 'closing' ? await closingWithRecord(handle) : undefined;
    if (state !== 'new' && state !== 'closing') await take(handle, 1);
    if (state === 'stopped') stop.abort();
    if (state === 'closed') await handle.close();
    return { handle, release, end: () => handle.close() };
  };

  const calls: Calls<Consumer<Buffer, string>> = {
    batches: [(c) => take(c.batches() as never, 1), 'ok ok ok no no'],
    forEach: [handleOne, 'ok ok ok no no'],
    subscribe: [(c) => c.subscribe('t'), 'ok ok ok no no'],
    assign: [(c) => c.assign(partitions), 'no no no no no'],
    seek: [(c) => c.seek('earliest'), 'no ok ok ok no'],
    resumeAt: [(c) => c.resumeAt({ ...partitions[0]!, offset: 0 }), 'no ok ok ok no'],
    unreachable: [(c) => c.unreachable(), 'ok ok ok ok ok'],
    pause: [(c) => c.pause(), 'ok ok ok ok no'],
    resume: [(c) => c.resume(), 'ok ok ok ok no'],
    offsetsAt: [(c) => c.offsetsAt('latest', partitions), 'ok ok ok ok no'],
    committed: [(c) => c.committed(partitions), 'ok ok ok ok no'],
    commit: [(c) => c.commit(), 'ok ok ok ok no'],
    positions: [(c) => c.positions(), 'ok ok ok ok ok'],
    stalls: [(c) => c.stalls(), 'ok ok ok ok ok'],
    metrics: [(c) => c.metrics(), 'ok ok ok ok ok'],
    clientInstanceId: [(c) => c.clientInstanceId(), 'no no no no no'],
    close: [(c) => c.close(), 'ok ok ok ok ok'],
  };

  assert.deepEqual(Object.keys(calls).sort(), methodsOf(Consumer));
  calls['for await'] = [(c) => take(c, 1), 'ok ok ok no no'];
  await checkStates(['new', 'reading', 'stopped', 'closing', 'closed'], prepare, calls);
});

test('a share consumer', async () => {
  await using scene = await openScene();
  await scene.filled('t', 1, 3);
  await using admin = scene.kafka.admin();

  const prepare = async (state: string) => {
    const stop = new AbortController();
    const groupId = `s${serial++}`;
    await admin.alterConfigs({ type: 'GROUP', name: groupId, set: { 'share.auto.offset.reset': 'earliest' } });
    const handle = scene.kafka.shareConsumer({
      groupId,
      topics: 't',
      value: text,
      signal: stop.signal,
      fetchMaxWaitMs: 10,
    });
    const release = state === 'closing' ? await closingWithRecord(handle) : undefined;
    if (state === 'stopped') stop.abort();
    if (state === 'closed') await handle.close();
    return { handle, release, end: () => handle.close() };
  };

  const calls: Calls<ShareConsumer<Buffer, string>> = {
    forEach: [handleOne, 'ok ok no no'],
    acquire: [(c) => c.acquire(), 'ok ok no no'],
    settle: [async (c) => assert.equal(await c.settle(stranger!, 'accept'), false), 'ok ok ok ok'],
    renew: [async (c) => assert.equal(await c.renew(stranger!), false), 'ok ok ok ok'],
    stalls: [(c) => c.stalls(), 'ok ok ok ok'],
    metrics: [(c) => c.metrics(), 'ok ok ok ok'],
    clientInstanceId: [(c) => c.clientInstanceId(), 'no no no no'],
    close: [(c) => c.close(), 'ok ok ok ok'],
  };
  const other = await prepare('open');
  const [stranger] = await other.handle.acquire();
  assert.throws(() => stranger!.reject(), /gets its outcome from settle/);

  await other.end();
  assert.equal(await other.handle.settle(stranger!, 'accept'), false);
  assert.throws(() => stranger!.release(), /has its outcome already/);
  assert.deepEqual(Object.keys(calls).sort(), methodsOf(ShareConsumer));
  calls['for await'] = [(c) => take(c, 1), 'ok ok no no'];
  await checkStates(['open', 'stopped', 'closing', 'closed'], prepare, calls);
});

test('an iterator', async () => {
  await using scene = await openScene();
  const options = await scene.filled('t', 1, 2);

  for (const form of ['records', 'batches']) {
    const prepare = async (state: string) => {
      const consumer = scene.kafka.consumer({ value: options.value, maxPollRecords: 1 });
      consumer.assign([{ topic: 't', partition: 0, offset: state === 'waiting' ? 2 : 0 }]);
      const handle: AsyncIterator<unknown> = form === 'records' ? consumer[Symbol.asyncIterator]() : consumer.batches();
      const first = state === 'new' ? undefined : handle.next();
      if (state !== 'waiting') await first;
      if (state === 'ended') await handle.return!();
      return { handle, end: () => Promise.all([handle.return!(), first, consumer.close()]) };
    };

    const isDone = async (result: Promise<IteratorResult<unknown>>) =>
      (await result).done ? Promise.reject({ code: 'done' }) : undefined;
    await checkStates(['new', 'waiting', 'holding', 'ended'], prepare, {
      next: [(i) => isDone(i.next()), 'ok no ok done'],
      return: [(i) => i.return!().then(() => isDone(i.next())), 'done done done done'],
      throw: [(i) => i.throw!(new Error()).catch(() => isDone(i.next())), 'done done done done'],
    });
  }
});

test('a closed admin client refuses every request', async () => {
  const admin = new Kafka({ bootstrapServers: '127.0.0.1:1' }).admin();
  await Promise.all([admin.close(), admin.close()]);
  const methods = admin as unknown as Record<string, (...args: unknown[]) => unknown>;
  for (const name of methodsOf(Admin)) {
    if (['close', 'metrics', 'unregisterMetricFromSubscription'].includes(name)) continue;
    await assert.rejects(async () => methods[name]!([], [], []), { name: 'StateError' }, name);
  }
});

type AnyConsumer = Pick<Consumer<Buffer, string>, 'close'> & { forEach(handler: () => unknown): Promise<void> };

/** Closes a consumer while its handler has a record. Returns the function that lets the handler end. */
async function closingWithRecord(consumer: AnyConsumer): Promise<() => void> {
  const [held, released] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  void consumer.forEach(async () => {
    held.resolve();
    await released.promise;
  });
  await held.promise;
  void consumer.close();
  return released.resolve;
}

async function handleOne(consumer: AnyConsumer): Promise<void> {
  const enough = new Error('enough');
  const fail = (): Promise<void> => Promise.reject(enough);
  await consumer.forEach(fail).catch((error) => error === enough || Promise.reject(error));
}
