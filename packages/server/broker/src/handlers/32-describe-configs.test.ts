import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LogLevels, systemClock } from '@skarab/base';
import { BrokerConfig, ConfigResourceType, DynamicBrokerConfig } from '@skarab/config';
import { brokerDocumentation, groupDocumentation, topicDocumentation } from '@skarab/config/documentation';
import { ErrorCode, newDescribeConfigsRequest, newDescribeConfigsResource } from '@skarab/protocol';
import type { RequestContext } from '../dispatch/request-context.ts';
import { type DescribeConfigsDependencies, describeConfigsHandler } from './32-describe-configs.ts';

const { TOPIC, BROKER, BROKER_LOGGER, CLIENT_METRICS, GROUP } = ConfigResourceType;

const properties = new Map([
  ['process.roles', 'broker'],
  ['node.id', '1'],
  ['controller.listener.names', 'CONTROLLER'],
  ['controller.quorum.bootstrap.servers', 'localhost:9093'],
  ['custom.key', 'v'],
  ['constructor', 'v'],
  ['listener.name.plaintext.max.connections', '7'],
]);

/** Returns the documentation of the configurations of a resource, by name. */
async function documentation(resourceType: number, name: string, includeDocumentation: boolean) {
  const image = { configs: { get: () => new Map() }, topics: { byName: new Map([['t', {}]]) } };
  const deps = {
    nodeId: 1,
    metadata: { image },
    broker: new DynamicBrokerConfig(BrokerConfig.fromProperties(properties)),
    logLevels: new LogLevels('INFO'),
    clock: systemClock,
  };
  const handler = describeConfigsHandler(deps as unknown as DescribeConfigsDependencies);
  const access = { needDecisions: () => {}, isAuthorized: () => true, isAuthorizedForCluster: () => true };
  const context = access as unknown as RequestContext;
  const resources = [newDescribeConfigsResource({ resourceType, resourceName: name, configurationKeys: null })];
  const response = await handler.handle(context, newDescribeConfigsRequest({ resources, includeDocumentation }));
  const configs = response?.results[0]?.configs ?? [];
  assert.ok(configs.length > 0);
  return new Map(configs.map((one) => [one.name, one.documentation]));
}

test('returns the documentation of each configuration if it is requested', async () => {
  const topic = await documentation(TOPIC, 't', true);
  assert.equal(topic.get('retention.ms'), topicDocumentation['retention.ms']);
  const broker = await documentation(BROKER, '1', true);
  assert.equal(broker.get('log.retention.ms'), topicDocumentation['retention.ms']);
  assert.equal(broker.get('ssl.keystore.password'), brokerDocumentation['ssl.keystore.password']);
  const group = await documentation(GROUP, 'g', true);
  assert.equal(group.get('share.isolation.level'), groupDocumentation['share.isolation.level']);
  const subscription = await documentation(CLIENT_METRICS, 's', true);
  const undocumented = [topic, broker, group, subscription].flatMap((texts) =>
    [...texts].filter(([, text]) => text === null).map(([name]) => name),
  );
  // As in Kafka: unknown configurations and overrides for a single listener have no documentation.
  assert.deepEqual(undocumented.sort(), ['constructor', 'custom.key', 'listener.name.plaintext.max.connections']);
});

test('returns no documentation unless it is requested', async () => {
  for (const [type, name] of [
    [TOPIC, 't'],
    [BROKER, '1'],
    [GROUP, 'g'],
    [CLIENT_METRICS, 's'],
  ] as const) {
    assert.deepEqual(new Set((await documentation(type, name, false)).values()), new Set([null]));
  }
});

test('returns empty documentation for loggers in either case', async () => {
  for (const isRequested of [true, false])
    assert.deepEqual(new Set((await documentation(BROKER_LOGGER, '1', isRequested)).values()), new Set(['']));
});

test('repeats the error message for each resource, unless there are too many', () => {
  const { failure } = describeConfigsHandler({} as unknown as DescribeConfigsDependencies);
  const textsFor = (count: number) => {
    const resources = Array.from({ length: count }, () => newDescribeConfigsResource({ resourceType: TOPIC }));
    const request = newDescribeConfigsRequest({ resources });
    const response = failure?.(request, ErrorCode.INVALID_REQUEST, {} as RequestContext, null);
    return new Set(response?.results.map(({ errorMessage }) => errorMessage !== null));
  };
  assert.deepEqual([textsFor(2), textsFor(200_000)], [new Set([true]), new Set([false])]);
});
