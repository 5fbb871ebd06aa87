import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BrokerConfig } from '@skarab/config';
import { hostShape } from '../commands/node-options.ts';
import { type Host, nodeEnvironment, planHost } from './host-plan.ts';

const FILE = {
  'node.id': '7',
  'process.roles': 'broker,controller',
  'controller.quorum.bootstrap.servers': 'a:9093',
  'controller.listener.names': 'CONTROLLER',
  listeners: 'PLAINTEXT://:9092, CONTROLLER://:9093',
  'log.dirs': '/a,/b/',
};

function plan(properties: Record<string, string> = {}, host: Partial<Host> = {}) {
  const config = BrokerConfig.fromProperties(new Map(Object.entries({ ...FILE, ...properties })));
  return planHost({ config, name: 'machine', nodes: 3, portStep: 10, ...host });
}

const textsOf = (name: string, properties: Record<string, string> = {}): (string | undefined)[] =>
  plan(properties).map(({ config }) => config.originals.get(name));

test('the first node gains only a rack, and the further ones are brokers with their own IDs', () => {
  const [first] = plan();
  assert.deepEqual(Object.fromEntries(first!.config.originals), {
    ...FILE,
    'broker.id': '7',
    'broker.rack': 'machine',
  });
  assert.deepEqual(textsOf('node.id'), ['7', '10007', '20007']);
  const joins = { 'controller.quorum.auto.join.enable': 'true' };
  assert.deepEqual(textsOf('process.roles', joins), ['broker,controller', 'broker', 'broker']);
  assert.deepEqual(textsOf('broker.rack'), ['machine', 'machine', 'machine']);
  assert.deepEqual(textsOf('broker.rack', { 'broker.rack': 'zone' }), ['zone', 'zone', 'zone']);
});

test('shifts every port except 0, and leaves the listeners of the controller to the first node', () => {
  const properties = {
    listeners: 'PLAINTEXT://[::1]:9092,OTHER://:0,CONTROLLER://:9093',
    'advertised.listeners': 'PLAINTEXT://a:19092,CONTROLLER://a:9093',
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,OTHER:PLAINTEXT,CONTROLLER:PLAINTEXT',
    'early.start.listeners': 'CONTROLLER,OTHER',
  };
  const { config, observability } = plan(properties, { observability: { host: '', port: 9404 } })[2]!;
  assert.deepEqual(config.get('listeners'), ['PLAINTEXT://[::1]:9112', 'OTHER://:0']);
  assert.deepEqual(config.get('advertised.listeners'), ['PLAINTEXT://a:19112']);
  assert.deepEqual(config.get('early.start.listeners'), ['OTHER']);
  assert.deepEqual(observability, { host: '', port: 9424 });
});

test('gives a further node a directory inside each one of the first', () => {
  const cache = 'rsm.config.fetch.chunk.cache.path';
  const { config } = plan({ 'metadata.log.dir': '/m', 'cordoned.log.dirs': '/b/', [cache]: '/c' })[1]!;
  assert.deepEqual(
    [config.logDirs, config.metadataLogDir, config.cordonedLogDirs, config.originals.get(cache)],
    [['/a/nodes/10007', '/b/nodes/10007'], '/m/nodes/10007', ['/b/nodes/10007'], '/c/nodes/10007'],
  );
  assert.equal(plan()[1]!.config.metadataLogDir, '/a/nodes/10007');
});

test('divides configured memory and threads, but neither "no limit" nor what is not configured', () => {
  const divided = (name: string, value: string) => new Set(textsOf(name, { [name]: value }));
  assert.deepEqual(divided('queued.max.request.bytes', '600000000'), new Set(['200000000']));
  assert.deepEqual(divided('queued.max.request.bytes', '-1'), new Set(['-1']));
  assert.deepEqual(divided('rsm.config.fetch.chunk.cache.size', '3000'), new Set(['1000']));
  assert.deepEqual(divided('num.io.threads', '8'), new Set(['2']));
  assert.deepEqual(divided('num.network.threads', '2'), new Set(['1']));
  assert.deepEqual(new Set(textsOf('log.cleaner.dedupe.buffer.size')), new Set([undefined]));
});

test('divides the heap, and passes the number of nodes on', () => {
  const env = { NODE_OPTIONS: '--max-old-space-size-percentage=50 --max_old_space_size=4000 --stack-size=900' };
  assert.deepEqual(nodeEnvironment(env, 4), {
    NODE_OPTIONS: '--max-old-space-size-percentage=12 --max_old_space_size=1000 --stack-size=900',
    SKARAB_NODES_ON_HOST: '4',
  });
});

test('refuses a host whose IDs, roles, ports or memory do not suffice', () => {
  assert.throws(() => plan({ 'node.id': '10007' }), /node\.id must be below 10000/);
  assert.throws(() => plan({ 'process.roles': 'controller', listeners: 'CONTROLLER://:9093' }), /must contain broker/);
  assert.throws(() => plan({ listeners: 'PLAINTEXT://:0,CONTROLLER://:0' }), /give it a fixed port/);
  assert.throws(() => plan({}, { portStep: 1 }), /nodes 7 and 10007 would both listen on port 9093/);
  assert.throws(() => plan({}, { observability: { host: '', port: 9112 } }), /nodes 7 and 20007 would both/);
  assert.throws(() => plan({ 'advertised.listeners': 'PLAINTEXT://a:65530' }), /node 10007 would need port 65540/);
  assert.throws(() => plan({ 'queued.max.request.bytes': '209715200' }), /raise the first to 314572800/);
  const voters = { 'controller.quorum.voters': '7@a:9093,10007@b:9093' };
  assert.throws(() => plan(voters), /node 10007, which is one of 3 on this host, is invalid/);
});

test('the number of nodes is one unless it is given, and must be a positive integer', () => {
  assert.deepEqual(hostShape({ nodes: '' }), { nodes: 1, portStep: 10 });
  for (const nodes of ['0', '-1', '1.5', 'auto', '1000']) assert.throws(() => hostShape({ nodes }), /from 1 to 256/);
});
