/**
 * Literal secrets in responses and in the config topic. `processes.system.test.ts` searches everything that a process
 * emits.
 */
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { type Properties, setting } from '@skarab/connector';
import { startBroker } from '@skarab/testing';
import { ConnectClient } from '../../../../tests/harness/connect/connect-client.ts';
import { until } from '../../../../tests/harness/eventually.ts';
import { assertFrozen, newerVersionOf, sampleOf } from '../../../../tests/harness/formats.ts';
import { loggerInto, scriptedSource, serversOf, statesOf, Workers } from './workers.ts';

const broker = await startBroker();
after(() => broker.close());

const [OLD_KEY, NEW_KEY] = ['o'.repeat(32), 'n'.repeat(32)];
const HIDDEN = '[hidden]';
const CONFIG = {
  'connector.class': 'test.Source',
  name: 's',
  host: 'db',
  pin: 'hunter1',
  'plain.url': 'jdbc:postgresql://db/shop',
  'login.url': 'jdbc:postgresql://db/shop?password=hunter2',
  'admin.override.sasl.jaas.config': 'Module required password="hunter3";',
};
const SHOWN = { ...CONFIG, pin: HIDDEN, 'login.url': HIDDEN, 'admin.override.sasl.jaas.config': HIDDEN };

/**
 * Returns two sources that move the pin into another setting of their task, and append what their tasks receive to
 * `started`.
 */
function pluginsInto(started: Properties[]) {
  const source = scriptedSource([], {
    settings: { pin: setting.password('A secret.'), 'plain.url': setting.password('It may have a secret.') },
    tasks: ({ properties }) => [[{ ...properties, moved: `pin ${properties['pin']}` }]],
  });
  const start: typeof source.start = (context) => {
    started.push(context.properties);
    return source.start(context);
  };
  return ['test.Source', 'test.Other'].map((className) => ({ ...source, className, start }));
}

test('responses hide literal secrets, also through a follower, and a mask that is sent back keeps its value', async () => {
  const started: Properties[] = [];
  const start = (more = {}) =>
    serversOf(broker)(
      { 'group.id': 'masks', 'heartbeat.interval.ms': '50', ...more },
      { plugins: pluginsInto(started) },
    );

  // This leader shows secrets, as a JVM worker does.
  await using leader = await start({ 'connector.secrets.show': 'true' });
  await using follower = await start();
  const rest = new ConnectClient(follower.url);
  assert.deepEqual((await rest.call('POST', '/connectors', { name: 's', config: CONFIG })).config, SHOWN);

  await rest.reaches('s', 'RUNNING');
  assert.deepEqual(leader.herder.info('s').config, CONFIG);
  assert.deepEqual((await rest.call('GET', '/connectors?expand=info')).s.info.config, SHOWN);
  assert.doesNotMatch(JSON.stringify(await rest.call('GET', '/connectors/s/tasks')), /hunter/);

  const validation = await rest.call('PUT', '/connector-plugins/test.Source/config/validate', SHOWN);
  assert.deepEqual([validation.error_count, /hunter/.test(JSON.stringify(validation))], [0, false]);
  await rest.call('PUT', '/connectors/s/config', { ...(await rest.call('GET', '/connectors/s/config')), a: '1' });
  const patched = await rest.call('PATCH', '/connectors/s/config', { pin: HIDDEN, b: '2' });
  assert.deepEqual(patched.config, { ...SHOWN, a: '1', b: '2' });
  await until(() => started.at(-1)!['b'] === '2');
  assert.deepEqual(leader.herder.info('s').config, { ...CONFIG, a: '1', b: '2' });
});

test('a mask takes no secret to another connector, setting, plugin or address', async (t) => {
  const { herder } = await new Workers(t, broker, { plugins: pluginsInto([]) }).start();
  await herder.put('s', CONFIG, { target: 'STOPPED' });
  const refused = (pattern: RegExp) => ({ status: 400, message: pattern });
  await assert.rejects(herder.put('copy', { ...SHOWN, name: 'copy' }), refused(/has none there/));
  await assert.rejects(herder.put('s', { ...SHOWN, 'my.token': HIDDEN }), refused(/value of my.token\./));
  await assert.rejects(
    herder.put('s', { ...SHOWN, 'connector.class': 'test.Other' }),
    refused(/connector.class changes/),
  );
  await assert.rejects(herder.validate({ ...SHOWN, host: 'mine' }), refused(/host changes/));
  await assert.rejects(herder.patch('s', { host: 'mine' }), refused(/Send the value of pin, .*host changes/));
  await herder.patch('s', { ...CONFIG, host: 'mine', replacement: HIDDEN });
});

test('without a key it warns once, and with one the config topic has no secret that another connector could use', async (t) => {
  const [started, lines] = [[] as Properties[], [] as string[]];
  const workers = new Workers(t, broker, { plugins: pluginsInto(started), logger: loggerInto(lines) });
  const topic = workers.options.configTopic;
  const plain = await workers.start();
  for (const pin of ['first', 'second']) {
    await plain.herder.put('plain', { 'connector.class': 'test.Source', 'plain.url': 'a', pin });
    await until(() => started.at(-1)?.['pin'] === pin);
  }
  await plain.herder.delete('plain');
  await plain.close();
  assert.match(String(await workers.values(topic)), /"pin":"second"/);

  const first = await workers.start('a', { secretKeys: [OLD_KEY] });
  await first.herder.put('s', CONFIG);
  await until(() => started.at(-1)!['moved'] === 'pin hunter1');
  await first.close();
  assert.doesNotMatch(String(await workers.values(topic)), /hunter/);
  assert.deepEqual(lines.join().match(/secrets in cleartext.*?"settings":\["pin"\]|secrets in cleartext/g)?.length, 1);

  const stored = (await broker.messages(topic)).find(({ key }) => key === 'connector-s')!;
  await broker.produce(topic, { key: 'connector-thief', value: String(stored.value) });
  started.length = 0;
  const { herder } = await workers.start('a', { secretKeys: [NEW_KEY, OLD_KEY] });
  await until(() => started.length === 1 && statesOf(herder, 'thief') === 'FAILED');
  assert.equal(started[0]!['pin'], 'hunter1');
  assert.match(herder.status('thief').connector.trace!, /no connector.secrets.key of this worker fits/);
  await assert.rejects(herder.put('s', JSON.parse(String(stored.value)).properties), /it is encrypted/);
});

test('an encrypted secret has its frozen format, and a newer version fails its connector and stays', async (t) => {
  const started: Properties[] = [];
  const workers = new Workers(t, broker, { plugins: pluginsInto(started) });
  const topic = workers.options.configTopic;
  const { herder } = await workers.start('a', { secretKeys: [OLD_KEY] });
  const stored = async () => String((await broker.messages(topic)).findLast(({ key }) => key === 'connector-s')!.value);
  const config = { 'connector.class': 'test.Source', 'plain.url': 'a' };
  await herder.put('s', { ...config, pin: 'frozen' });
  // The initialization vector is random.
  assertFrozen('encrypted-secret', await stored(), (text) => text.replace(/[\w+/]{46}/, ''));

  await herder.put('s', { ...config, pin: 'thawed' });
  await until(() => started.at(-1)?.['pin'] === 'thawed');
  const frozen = sampleOf('encrypted-secret', 'v1');
  await broker.produce(topic, { key: 'connector-s', value: frozen });
  await until(() => started.at(-1)?.['pin'] === 'frozen');

  const { prefix, message } = newerVersionOf('encrypted-secret');
  const value = frozen.replace('skarab-encrypted:', `$&${prefix}`);
  await broker.produce(topic, { key: 'connector-s', value });
  await until(() => herder.status('s').connector.state === 'FAILED');
  assert.match(herder.status('s').connector.trace!, message);
  assert.equal(await stored(), value);
});
