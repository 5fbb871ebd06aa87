/** Clusters with separate brokers and controllers. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { assertFasterThan } from '../../harness/time-limits.ts';
import { leaderOf, mustRun, pollUntil, requireTools, startCluster } from './harness.ts';

test('brokers and controllers work as separate processes', async (t) => {
  const tools = await requireTools(t);
  if (tools === undefined) return;

  const distribution = tools.ours;
  const cluster = await startCluster(t, {
    nodes: [
      { id: 100, roles: 'controller', distribution },
      { id: 1, roles: 'broker', distribution },
      { id: 2, roles: 'broker', distribution },
    ],
  });
  const server = `--bootstrap-server ${cluster.bootstrapServers}`;
  await mustRun(tools, 'topics', `${server} --create --topic t --partitions 2 --replication-factor 2`);
  await mustRun(tools, 'console-producer', `${server} --topic t --command-property acks=all`, 'a\nb\nc\n');

  const consume = `${server} --topic t --group g --from-beginning --timeout-ms 120000 --max-messages 3`;
  const consumed = await mustRun(tools, 'console-consumer', consume);
  assert.deepEqual(consumed.trim().split('\n').sort(), ['a', 'b', 'c']);

  const endpoints = await mustRun(tools, 'cluster', `list-endpoints ${server}`);
  assert.match(endpoints, /^1 /m);
  assert.doesNotMatch(endpoints, /^100 /m);

  // kafka-configs cannot describe topics through a controller, because it lists topics first, which controllers don't
  // support.
  await t.test('a controller describes and alters configurations', async () => {
    const controller = `--bootstrap-controller 127.0.0.1:${cluster.node(100).controllerPort}`;
    const topic = '--entity-type topics --entity-name t';
    await mustRun(tools, 'configs', `${controller} --alter ${topic} --add-config retention.ms=77000`);
    const described = () => mustRun(tools, 'configs', `${server} --describe ${topic}`);
    const isChanged = (text: string): boolean =>
      /retention\.ms=77000 .*DYNAMIC_TOPIC_CONFIG:retention\.ms=77000/.test(text);
    await pollUntil(described, isChanged, 'the configuration to change');
    const own = await mustRun(
      tools,
      'configs',
      `${controller} --describe --all --entity-type brokers --entity-name 100`,
    );
    assert.match(own, /node\.id=100 /);
  });

  await t.test('brokers work without the controller and reconnect to it', async () => {
    await cluster.node(100).kill();
    await mustRun(tools, 'console-producer', `${server} --topic t --command-property acks=all`, 'd\n');
    await cluster.node(100).start();
    await mustRun(tools, 'topics', `${server} --create --topic later --replication-factor 2`);
  });

  await t.test('a dead broker is fenced, and joins the ISR after its restart', async () => {
    await cluster.node(2).kill();
    const one = `--bootstrap-server 127.0.0.1:${cluster.node(1).port}`;
    const lacking = () => mustRun(tools, 'topics', `${one} --describe --topic t --under-replicated-partitions`);
    await pollUntil(lacking, (text) => text.match(/Topic: t/g)?.length === 2, 'the broker to leave the ISR');
    await cluster.node(2).start();
    await pollUntil(lacking, (text) => !text.includes('Topic: t'), 'the broker to join the ISR');
  });
});

test('a new controller soon fences a broker that died together with the old one', async (t) => {
  const tools = await requireTools(t);
  if (tools === undefined) return;
  const distribution = tools.ours;
  const controllers = [100, 101, 102].map((id) => ({ id, roles: 'controller' as const, distribution }));
  const brokers = [1, 2].map((id) => ({ id, roles: 'broker' as const, distribution }));
  // The session cannot expire during the test, so only the detection of the dead process fences the broker.
  const properties = { 'broker.session.timeout.ms': '3600000' };
  const cluster = await startCluster(t, { nodes: [...controllers, ...brokers], properties });
  const server = `--bootstrap-server 127.0.0.1:${cluster.node(1).port}`;
  await mustRun(tools, 'topics', `${server} --create --topic t --replica-assignment 2:1`);
  const active = await leaderOf(tools, server);
  const killedAt = performance.now();
  await Promise.all([cluster.node(active).kill(), cluster.node(2).kill()]);
  const described = () => mustRun(tools, 'topics', `${server} --describe --topic t`);
  await pollUntil(described, (text) => text.includes('Leader: 1'), 'the other broker to lead');
  const tookMs = performance.now() - killedAt;
  assertFasterThan(7000, tookMs, 'the change of leader');
});
