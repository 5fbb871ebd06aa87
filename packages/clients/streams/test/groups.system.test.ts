import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type AclBinding, Kafka } from '@skarab/client';
import { NotOwnerError, Topology } from '@skarab/streams';
import { quietPeriod } from '../../../../tests/harness/delays.ts';
import { eventually } from '../../../../tests/harness/eventually.ts';
import { lines, sceneOf, textTopic, wordCount } from './running-scene.ts';

test('responds to queries for its own keys, and names the owner of the others', async (t) => {
  const { broker, start, untilLatest } = await sceneOf(t, { in: 2, out: 1 });
  const app = new Topology();
  const table = app.table(textTopic('in'), { name: 'values' });
  table.toStream().to(textTopic('out'));
  const members = [await start(app, { applicationServer: 'one:1' }), await start(app, { applicationServer: 'two:2' })];
  for (const member of members) await member.running(1);

  // These keys are in partitions 0 and 1.
  await broker.produce('in', [
    { key: 'a', value: 'A' },
    { key: 'd', value: 'D' },
  ]);
  await untilLatest('out', { a: 'A', d: 'D' });

  for (const [index, { streams }] of members.entries()) {
    const [own, other] = streams.tasks()[0]!.task === '0_0' ? 'ad' : 'da';
    const query = streams.query(table.store);
    await eventually(async () => assert.equal(await query.get(own!), own!.toUpperCase()));
    assert.deepEqual(await Array.fromAsync(query.entries()), [[own, own!.toUpperCase()]]);

    await eventually(async () => {
      const error = await query.get(other!).catch((thrown: unknown) => thrown);
      assert.ok(error instanceof NotOwnerError);
      assert.deepEqual(
        error.owner.active,
        [
          { host: 'two', port: 2 },
          { host: 'one', port: 1 },
        ][index],
      );
    });
  }
});

test('counts exactly while a task is active, standby and active again, and a standby restores nothing', async (t) => {
  const { broker, start, untilLatest } = await sceneOf(
    t,
    { in: 2, out: 1 },
    { 'group.streams.num.standby.replicas': '1' },
  );
  const app = new Topology();
  const counts = app.stream(textTopic('in')).groupByKey().count({ name: 'totals' });
  counts.toStream().mapValues(String).to(textTopic('out'));

  const add = async (count: number): Promise<void> => {
    await broker.produce('in', [
      { key: 'a', value: '' },
      { key: 'd', value: '' },
    ]);
    await untilLatest('out', { a: String(count), d: String(count) });
  };

  const first = await start(app);
  await add(1);
  const second = await start(app);

  await eventually(async () =>
    assert.deepEqual(
      first.streams
        .tasks()
        .map(({ role }) => role)
        .sort(),
      ['active', 'standby'],
    ),
  );
  await add(2);

  const stale = first.streams.query(counts.store, { allowStale: true });
  await eventually(async () => assert.deepEqual([await stale.get('a'), await stale.get('d')], [2, 2]));
  const restored = first.metric('task.restore.total');
  await second.streams.close();
  await add(3);
  assert.equal(first.metric('task.restore.total'), restored);
});

test('discards the work of a member that the group has removed, and joins again', async (t) => {
  const { broker, start, untilLatest } = await sceneOf(t, { lines: 2, counts: 1 });
  const member = await start(wordCount().app);
  await broker.produce('lines', lines('a b', 'a'));
  await untilLatest('counts', { a: '2', b: '1' });
  // A heartbeat could keep the member in the group, or report its removal before it has any work to discard.
  broker.faults.fail('StreamsGroupHeartbeat', 'COORDINATOR_LOAD_IN_PROGRESS', {
    when: () => member.metric('thread.abort.total') === 0,
    times: 1_000_000,
  });
  await broker.clock.advance('1m', { keepMembers: false });
  await broker.produce('lines', lines('a b', 'a'));
  await untilLatest('counts', { a: '4', b: '2' });
  assert.ok(member.metric('thread.abort.total') > 0);
});

test('replaces the topology of a group whose members have stopped, and keeps its offsets', async (t) => {
  const { broker, start, untilLatest } = await sceneOf(t, { lines: 1, counts: 1 });
  const copy = new Topology();
  copy.stream(textTopic('lines')).to(textTopic('counts'));
  const old = await start(copy);
  await broker.produce('lines', { key: 'copied', value: 'a' });
  await untilLatest('counts', { copied: 'a' });
  const waiting = Promise.withResolvers<string>();
  const starting = start(wordCount().app, { onEvent: ({ message }) => waiting.resolve(message) });
  assert.match(await waiting.promise, /its running members have another topology \(stop all of them/);
  await old.streams.close();
  await starting;
  await broker.clock.advance('10s');
  await broker.produce('lines', lines('a'));
  await untilLatest('counts', { copied: 'a', a: '1' });
});

test('says in one sentence why it cannot start', async (t) => {
  const { broker, start } = await sceneOf(t, { three: 3, four: 4, out: 1 }, { 'auto.create.topics.enable': 'false' });
  const old = await sceneOf(t, { three: 1, out: 1 }, { 'group.coordinator.rebalance.protocols': 'classic,consumer' });
  const copy = (from: string, to: string): Topology => {
    const app = new Topology();
    app.stream(textTopic(from)).to(textTopic(to));
    return app;
  };

  const [joined, global] = [new Topology(), copy('three', 'out')];
  joined
    .stream(textTopic('three'))
    .join(joined.table(textTopic('four'), { name: 'table' }), (a, b) => a + b)
    .to(textTopic('out'));
  global.globalTable(textTopic('absent'), { name: 'table' });

  const closed = new Kafka({
    bootstrapServers: `127.0.0.1:${broker.port}`,
    tls: true,
    requestTimeoutMs: 100,
    connectionSetupTimeoutMs: 100,
  });
  broker.faults.fail('InitProducerId', 'COORDINATOR_NOT_AVAILABLE', { clientId: 'h-producer', times: 1_000_000 });

  const outcomes = await Promise.allSettled([
    start(copy('three', 'out'), { applicationId: 'h', producer: { maxBlockMs: 3000 } }),
    start(joined, { applicationId: 'a' }),
    start(copy('absent', 'out'), { applicationId: 'b' }),
    start(copy('three', 'absent'), { applicationId: 'c' }),
    start(global, { applicationId: 'd' }),
    old.start(copy('three', 'out'), { applicationId: 'e', groupProtocol: 'streams' }),
    start(copy('three', 'out'), { applicationId: 'f', commitInterval: 1 } as never),
    start(copy('three', 'out'), { applicationId: 'f', commitIntervalMs: 60_000 }),
    start(copy('three', 'out'), { applicationId: 'g', consumer: { defaultApiTimeoutMs: 100 } }, closed),
  ]);

  const messages = outcomes.map((outcome) => outcome.status === 'rejected' && outcome.reason.message);
  assert.match(messages.shift(), /^cannot initialize the transactional ID h-.*with fewer than three brokers, lower/);
  assert.match(messages.pop(), /^cannot reach the cluster: /);
  assert.deepEqual(messages, [
    'cannot run a: Following topics do not have the same number of partitions: [{four=4, three=3}] (for a join, repartition one side; if an input has got more partitions, give the repartition after it the old number with repartition({ name, partitions }), or reset the application)',
    'cannot run b: Source topics absent are missing (create them, or check their names)',
    'cannot run c: Output topics absent are missing (create them, or check their names)',
    'cannot run d: the topic absent of a global table is missing (create it, or check its name)',
    'cannot run e: the brokers have no streams groups (set groupProtocol to auto or classic)',
    'Unknown option commitInterval; did you mean commitIntervalMs?',
    'Invalid value 60000 for configuration commitIntervalMs: must be at most half of transactionTimeoutMs, which is 60000',
  ]);
});

test('closes an idle window by the clock, but not while the broker is silent', async (t) => {
  const { broker, start, untilLatest } = await sceneOf(t, { in: 1, out: 1 });
  const silenced = Promise.withResolvers<void>();
  const app = new Topology();

  app
    .stream(textTopic('in'))
    .peek(() => {
      broker.network.silence({ clientId: 'app-consumer' });
      silenced.resolve();
    })
    .groupByKey()
    .windowedBy({ size: 10, closeIdleAfter: '3s' })
    .count({ name: 'totals', emit: 'final' })
    .toStream()
    .map((count, { key }) => ({ key, value: String(count) }))
    .to(textTopic('out'));

  await broker.produce('in', { key: 'a', value: '' });
  await start(app);
  await silenced.promise;
  await quietPeriod(4000);
  assert.deepEqual(await broker.messages('out'), []);

  broker.network.heal();
  broker.dropConnections();
  await untilLatest('out', { a: '1' });
});

for (const groupProtocol of ['auto', 'classic'] as const)
  test(`needs only the ACLs that the manual lists, with groupProtocol ${groupProtocol}`, async (t) => {
    const { broker, admin, start, untilLatest } = await sceneOf(
      t,
      { lines: 1, counts: 1 },
      {
        'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
        'allow.everyone.if.no.acl.found': 'true',
      },
    );

    const allow = (principal: string, resourceType: string, resourceName: string, operations: string) =>
      operations.split(' ').map((operation) => {
        const patternType = resourceName.endsWith('-') ? 'PREFIXED' : 'LITERAL';
        return {
          principal,
          host: '*',
          permissionType: 'ALLOW',
          resourceType,
          resourceName,
          patternType,
          operation,
        } as AclBinding;
      });

    await admin.createAcls([
      // With an ACL for everything, the principal has only what it is allowed.
      ...['TOPIC', 'GROUP', 'TRANSACTIONAL_ID'].flatMap((type) => allow('User:other', type, '*', 'ALL')),
      ...allow('User:ANONYMOUS', 'GROUP', 'app', 'READ'),
      ...allow('User:ANONYMOUS', 'TRANSACTIONAL_ID', 'app-', 'WRITE'),
      ...allow('User:ANONYMOUS', 'TOPIC', 'app-', 'CREATE READ WRITE DELETE'),
      ...allow('User:ANONYMOUS', 'TOPIC', 'lines', 'READ'),
      ...allow('User:ANONYMOUS', 'TOPIC', 'counts', 'WRITE'),
    ]);
    await broker.produce('lines', lines('a a'));

    const { streams, events } = await start(wordCount().app, { groupProtocol });
    await untilLatest('counts', { a: '2' });
    await streams.close();
    assert.deepEqual(
      events.filter(({ message }) => /authoriz/i.test(message)),
      [],
    );
    await assert.rejects(start(wordCount().app, { applicationId: 'other', groupProtocol }), {
      code: /AUTHORIZATION_FAILED$/,
    });
  });
