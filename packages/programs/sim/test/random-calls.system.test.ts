/** The public methods of the client in random order. */
import assert from 'node:assert/strict';
import {
  type ConsumerRecord,
  type OpenTransaction,
  type Producer,
  type ShareRecord,
  text,
  WriteError,
} from '@skarab/client';
import { HANDLER_ERROR } from '../src/clients/random-calls.ts';
import { CALLS, fill, LIMIT_MS, partitions, RECORDS, readAll, testSeeds, topic, type World } from './random-world.ts';

testSeeds('every record of a producer is written or reported', async (world) => {
  const { kafka, calls, chance } = world;
  const producers: { producer: Producer; stop: AbortController }[] = [];
  const [accepted, reported] = [new Set<string>(), new Set<string>()];
  let serial = 0;

  const open = (): void => {
    const stop = new AbortController();
    producers.push({ producer: kafka.producer({ signal: stop.signal }), stop });
  };

  const report = (error: unknown): void => {
    if (!(error instanceof WriteError)) throw error;
    for (const { value } of error.failures.flatMap((failed) => failed.records()))
      reported.add(Buffer.from(value!).toString());
  };
  const some = () => calls.recent(producers)!;

  const write = async (isAwaited: boolean): Promise<void> => {
    const record = { topic, partition: 0, value: String(serial++) };
    if (isAwaited) await some().producer.send(record);
    else some().producer.write(record);
    accepted.add(record.value);
  };
  open();

  await calls.run(CALLS, {
    open: [2, open],
    send: [6, () => write(true)],
    write: [10, () => write(false)],
    drained: [1, () => some().producer.drained()],
    flush: [2, () => some().producer.flush().catch(report)],
    abort: [1, () => some().stop.abort()],
    close: [
      1,
      () =>
        some()
          .producer.close({ timeoutMs: chance(0.5) ? 1 : 5000 })
          .catch(report),
    ],
  });

  for (const { producer } of producers) calls.start('close', () => producer.close().catch(report));
  await calls.settled();
  const values = await readAll(world);
  assert.equal(new Set(values).size, values.length);
  assert.deepEqual(
    [...accepted].filter((value) => !values.includes(value) && !reported.has(value)),
    [],
  );
});

testSeeds('exactly the records of whole, committed transactions become visible', async (world) => {
  const { kafka, calls } = world;
  const begun: { handle: OpenTransaction<string, string>; values: string[]; isWhole: boolean; isEnding: boolean }[] =
    [];
  const expected: string[] = [];
  let producer = kafka.producer({ transactionalId: topic });
  let serial = 0;

  const write = (isValid: boolean): void => {
    const one = calls.recent(begun);
    if (one === undefined) return;
    const value = String(serial++);
    one.isWhole &&= isValid || one.isEnding;
    one.handle.write({ topic, partition: 0, value: isValid ? value : (undefined as never) });
    one.values.push(value);
  };

  const end = async (isCommit: boolean): Promise<void> => {
    const one = calls.recent(begun);
    if (one === undefined) return;
    one.isEnding = true;
    await (isCommit ? one.handle.commit() : one.handle.abort());
    assert.ok(one.isWhole || !isCommit, 'a transaction with a refused record was committed');
    if (isCommit) expected.push(...one.values);
  };

  const replace = async (): Promise<void> => {
    const closing = producer;
    await closing.close();
    if (producer === closing) producer = kafka.producer({ transactionalId: topic });
  };

  await calls.run(CALLS, {
    begin: [
      8,
      async () => begun.push({ handle: await producer.beginTransaction(), values: [], isWhole: true, isEnding: false }),
    ],
    write: [16, () => write(true)],
    refused: [1, () => write(false)],
    sendOffsets: [
      1,
      () => calls.recent(begun)?.handle.sendOffsets([{ topic, partition: 0, offset: 0 }], { groupId: 'g' }),
    ],
    commit: [5, () => end(true)],
    abort: [3, () => end(false)],
    close: [1, replace],
  });

  await calls.settled();
  calls.start('close', () => producer.close());
  await calls.settled();
  assert.deepEqual(await readAll(world), expected);
});

interface Loop {
  readonly iterator: AsyncIterator<unknown>;
  inHand: string[];
  /** When the call of `next` that has not settled was made. */
  waitingSinceMs?: number | undefined;
}

/** The application of a consumer: it checks what it gets, spoils it sometimes, and notes what it has handled. */
function applicationOf({ calls, client, chance }: World) {
  const handled = new Set<string>();
  const loops: Loop[] = [];
  const receive = (record: ConsumerRecord<Buffer, string>): string => {
    const name = `${record.partition}-${record.offset}`;
    assert.equal(record.value, name);
    if (chance(0.1)) record.valueBytes!.fill(0);
    return name;
  };

  const handlerWith =
    (failures: number) =>
    async (record: ConsumerRecord<Buffer, string>): Promise<void> => {
      const name = receive(record);
      await client.pause(chance(0.5) ? 1 : 200);
      if (chance(failures)) throw HANDLER_ERROR;
      handled.add(name);
    };

  const next = async (loop = calls.recent(loops)): Promise<void> => {
    if (loop === undefined) return;
    const nowMs = calls.simulation.clock.monotonicMs();
    // The last call may have its record already, which this one would mark as done before it is received.
    if (loop.waitingSinceMs === nowMs) return;
    if (loop.waitingSinceMs !== undefined) return await loop.iterator.next().then(({ done }) => assert.ok(done));
    for (const name of loop.inHand.splice(0)) handled.add(name);
    loop.waitingSinceMs = nowMs;
    const { done, value } = await loop.iterator.next().finally(() => {
      loop.waitingSinceMs = undefined;
    });
    if (!done) loop.inHand = ((value as { records?: unknown[] }).records ?? [value]).map(receive as never);
  };

  const leave = (loop = calls.recent(loops)): unknown => {
    loop?.inHand.splice(0);
    return loop?.iterator.return?.();
  };

  const begin = (iterator: AsyncIterator<unknown>): Promise<void> => {
    loops.push({ iterator, inHand: [] });
    return next(loops.at(-1));
  };

  return {
    handled,
    handle: handlerWith(0.2),
    handleAll: handlerWith(0),
    begin,
    next,
    leave,
    leaveAll: () => loops.map((loop) => leave(loop)),
  };
}

testSeeds('a consumer group commits only handled records, and gets all of them unchanged', async (world) => {
  const { kafka, calls, chance, wait } = world;
  await fill(world);
  const { handled, handle, handleAll, begin, next, leave, leaveAll } = applicationOf(world);
  const groupProtocol = chance(0.5) ? 'classic' : 'consumer';

  const open = () =>
    kafka.consumer({
      groupId: 'g',
      topics: topic,
      value: text,
      autoOffsetReset: 'earliest',
      maxPollRecords: 5,
      autoCommitIntervalMs: 200,
      groupProtocol,
    });

  const consumers = [open()];
  const some = () => calls.recent(consumers)!;
  const selection = () => (chance(0.5) ? undefined : partitions.slice(chance(0.5) ? 0 : 1));
  const observer = kafka.consumer({ groupId: 'g' });

  const checkCommits = async (): Promise<void> => {
    for (const { partition, offset } of await observer.committed(partitions))
      for (let i = 0; i < offset; i++)
        assert.ok(handled.has(`${partition}-${i}`), `${partition}-${i} was committed, but not handled`);
  };

  const replace = (): Promise<void> => {
    const closed = some().close({ timeoutMs: 4000 });
    if (chance(0.8)) consumers.push(open());
    return closed;
  };

  await calls.run(CALLS, {
    records: [3, () => begin(some()[Symbol.asyncIterator]())],
    batches: [3, () => begin(some().batches())],
    next: [16, next],
    return: [8, leave],
    forEach: [3, () => some().forEach(handle, { order: chance(0.5) ? 'none' : 'partition', concurrency: 3 })],
    pause: [2, () => some().pause(selection())],
    resume: [4, () => some().resume(selection())],
    seek: [1, () => some().seek(chance(0.5) ? 0 : 'earliest', selection())],
    subscribe: [1, () => some().subscribe(topic)],
    commit: [2, () => some().commit()],
    offsetsAt: [1, () => some().offsetsAt('latest')],
    committed: [4, checkCommits],
    close: [1, replace],
  });
  leaveAll();

  // The newest consumer goes on, so that a partition that one of its loops has kept would show.
  if (
    await wait(
      Promise.resolve()
        .then(() => consumers.at(-1)!.subscribe(topic))
        .then(
          () => false,
          () => true,
        ),
    )
  )
    consumers.push(open());

  const last = consumers.pop()!;
  for (const consumer of consumers) calls.start('close', () => consumer.close());
  last.resume();
  calls.start('forEach', () => last.forEach(handleAll));
  await calls.simulation.until('all records are handled', () => handled.size === RECORDS, LIMIT_MS);
  calls.start('close', () => last.close());
  await calls.settled();
  await wait(checkCommits());
});

testSeeds('a share group accepts only handled records, and the admin client ends its calls', async (world) => {
  const { kafka, calls, chance, wait } = world;
  await fill(world);
  const admins = [kafka.admin()];
  await wait(admins[0]!.alterConfigs({ type: 'GROUP', name: 's', set: { 'share.auto.offset.reset': 'earliest' } }));
  const { handled, handle, handleAll, begin, next, leave, leaveAll } = applicationOf(world);
  const open = () => kafka.shareConsumer({ groupId: 's', topics: topic, value: text, maxPollRecords: 5 });
  const consumers = [open()];
  const acquired: [(typeof consumers)[0], ShareRecord<Buffer, string>][] = [];
  const some = () => calls.recent(consumers)!;

  const acquire = async (consumer = some()): Promise<void> => {
    for (const record of await consumer.acquire({ max: 2, timeoutMs: 500 })) acquired.push([consumer, record]);
  };

  const settle = async (): Promise<void> => {
    const [consumer, record] = calls.recent(acquired) ?? [];
    const isHandled = chance(0.7);
    if (record !== undefined && isHandled) handled.add(`${record.partition}-${record.offset}`);
    await consumer?.settle(record!, isHandled ? 'accept' : 'release');
  };

  await calls.run(CALLS, {
    records: [4, () => begin(some()[Symbol.asyncIterator]())],
    next: [12, next],
    return: [5, leave],
    forEach: [2, () => some().forEach(handle, { concurrency: 2 })],
    acquire: [4, acquire],
    settle: [6, settle],
    close: [1, () => Promise.all([some().close({ timeoutMs: 4000 }), consumers.push(open())])],
    listTopics: [2, () => calls.recent(admins)!.listTopics()],
    describeShareGroups: [1, () => calls.recent(admins)!.describeShareGroups('s')],
    closeAdmin: [1, () => Promise.all([calls.recent(admins)!.close(), admins.push(kafka.admin())])],
  });

  leaveAll();
  for (const consumer of consumers) calls.start('close', () => consumer.close());
  await calls.settled();
  const last = open();
  calls.start('forEach', () => last.forEach(handleAll));
  await calls.simulation.until('all records are handled', () => handled.size === RECORDS, LIMIT_MS);
});
