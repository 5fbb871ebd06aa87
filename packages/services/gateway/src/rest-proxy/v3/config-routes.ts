/** The v3 routes for topic configurations, broker configurations, and cluster-wide broker defaults. */

import type { ConfigChange, ConfigEntry, ConfigResource, DescribedResource } from '@skarab/client';
import { INTEGER, longList, maybe, object, type Shape } from '@skarab/http/api';
import * as v from 'valibot';
import { RestError } from '../../requests/rest-error.ts';
import { FLAG, SCALAR, TEXT } from '../lenient-fields.ts';
import { findBroker } from './cluster-routes.ts';
import { type ResourceKind, type ResourcePath, type Resources, resourceKind } from './resources.ts';
import type { V3Call, V3Routes } from './v3-route.ts';

const VALUE = { name: v.string(), value: v.nullable(v.string()), source: v.string() };
const CONFIG = v.object({
  ...VALUE,
  is_default: v.boolean(),
  is_read_only: v.boolean(),
  is_sensitive: v.boolean(),
  synonyms: v.array(v.object(VALUE)),
});
const OPERATION = v.picklist(['SET', 'DELETE'], 'must be SET or DELETE');
const CHANGE = object({ name: TEXT, value: maybe(SCALAR), operation: maybe(OPERATION) });
const ALTER = { body: object({ data: longList(CHANGE), validate_only: maybe(FLAG) }) };
const SET = { body: object({ value: maybe(SCALAR) }) };

/** A kind of resource that has configurations, with the shape of its URLs and responses. */
interface ConfigOwner {
  readonly kind: ResourceKind<Shape<typeof CONFIG>>;
  readonly route: string;
  readonly resourceOf: (call: V3Call) => Promise<ConfigResource>;
  readonly path: (resource: ConfigResource) => ResourcePath;
  readonly fields: (resource: ConfigResource) => object;
}

const TOPIC: ConfigOwner = {
  kind: resourceKind('KafkaTopicConfig', { topic_name: v.string(), ...CONFIG.entries }),
  route: '/topics/:topic/configs',
  resourceOf: async ({ param }) => ({ type: 'TOPIC', name: param('topic') }),
  path: ({ name }) => ['topics', name, 'configs'],
  fields: ({ name }) => ({ topic_name: name }),
};

const BROKER: ConfigOwner = {
  kind: resourceKind('KafkaBrokerConfig', { broker_id: INTEGER, ...CONFIG.entries }),
  route: '/brokers/:broker/configs',
  // Check that the broker exists, because the admin client would wait a minute for an unknown broker.
  resourceOf: async (call) => ({ type: 'BROKER', name: String((await findBroker(call)).nodeId) }),
  path: ({ name }) => ['brokers', name, 'configs'],
  fields: ({ name }) => ({ broker_id: Number(name) }),
};

const ALL_BROKERS: ConfigOwner = {
  kind: resourceKind('KafkaClusterConfig', { config_type: v.string(), ...CONFIG.entries }),
  route: '/broker-configs',
  // An empty name stands for the defaults of all brokers.
  resourceOf: async () => ({ type: 'BROKER', name: '' }),
  path: () => ['broker-configs'],
  fields: () => ({ config_type: 'BROKER' }),
};

export function addConfigRoutes(routes: V3Routes): void {
  routes.add('GET /topics/-/configs', 'Lists the configurations of all topics', TOPIC.kind.list, async (call) => {
    const topics = await call.admin.listTopics();
    return listAll(
      call,
      TOPIC,
      topics.map(({ name }) => ({ type: 'TOPIC', name })),
      ['topics', '-', 'configs'],
    );
  });
  routes.add('GET /brokers/-/configs', 'Lists the configurations of all brokers', BROKER.kind.list, async (call) => {
    const { nodes } = await call.admin.describeCluster();
    const brokers = nodes.map(({ nodeId }): ConfigResource => ({ type: 'BROKER', name: String(nodeId) }));
    return listAll(call, BROKER, brokers, ['brokers', '-', 'configs']);
  });
  for (const owner of [TOPIC, BROKER, ALL_BROKERS]) addOwnerRoutes(owner, routes);
}

function addOwnerRoutes(owner: ConfigOwner, routes: V3Routes): void {
  const { kind, route, resourceOf, path } = owner;
  const alter = async (
    call: V3Call,
    change: Omit<ConfigChange, 'type' | 'name'>,
    validateOnly = false,
  ): Promise<void> => {
    const resource = await resourceOf(call);
    // For the cluster-wide broker defaults, do not check the names in `set`. Kafka lists only the defaults that already
    // have a value, so any new name would seem unknown.
    const names = [...Object.keys(owner === ALL_BROKERS ? {} : (change.set ?? {})), ...(change.delete ?? [])];
    await checkKnown(call, resource, names);
    await call.admin.alterConfigs({ ...resource, ...change }, { validateOnly });
  };

  routes.add(`GET ${route}`, 'Lists configurations', kind.list, async (call) => {
    const resource = await resourceOf(call);
    return listAll(call, owner, [resource], path(resource));
  });

  routes.add(`POST ${route}:alter`, 'Changes several configurations', ALTER, async (call, { body }) => {
    const { data, validate_only: validateOnly } = await body();
    const set: Record<string, string> = {};
    const deleted: string[] = [];
    for (const { name, value, operation } of data)
      if (operation === 'DELETE') deleted.push(name);
      else set[name] = givenValue(name, value);
    await alter(call, { set, delete: deleted }, validateOnly);
  });

  routes.add(`GET ${route}/:name`, 'Describes a configuration', kind.one, async (call) => {
    const described = await call.admin.describeConfigs(await resourceOf(call), { includeSynonyms: true });
    const found = described.configs.find(({ name }) => name === call.param('name'));
    if (found === undefined) throw new RestError(404, `Config ${call.param('name')} cannot be found.`);
    return configResource(call.resources, owner, described, found);
  });

  routes.add(`PUT ${route}/:name`, 'Changes a configuration', SET, async (call, { body }) => {
    const { value } = await body();
    await alter(call, { set: { [call.param('name')]: givenValue(call.param('name'), value) } });
  });
  routes.add(`DELETE ${route}/:name`, 'Returns a configuration to its default', {}, (call) =>
    alter(call, { delete: [call.param('name')] }),
  );
}

async function listAll(
  { admin, resources }: V3Call,
  owner: ConfigOwner,
  wanted: readonly ConfigResource[],
  path: ResourcePath,
) {
  const described = await admin.describeConfigs(wanted, { includeSynonyms: true });
  const configs = described.flatMap((one) =>
    one.configs.map((config) => configResource(resources, owner, one, config)),
  );
  return resources.list(owner.kind, path, configs);
}

function configResource(
  resources: Resources,
  { kind, path, fields }: ConfigOwner,
  resource: DescribedResource,
  { name, value, source, isReadOnly, isSensitive, synonyms = [] }: ConfigEntry,
) {
  return resources.one(kind, [...path(resource), name], {
    ...fields(resource),
    name,
    value,
    is_default: source === 'DEFAULT_CONFIG',
    is_read_only: isReadOnly,
    is_sensitive: isSensitive,
    source,
    synonyms,
  });
}

/**
 * Rejects unknown configuration names. Kafka itself rejects an unknown name only when a topic configuration is set.
 *
 * @throws RestError 404.
 */
async function checkKnown(
  { admin, resources }: V3Call,
  resource: ConfigResource,
  names: readonly string[],
): Promise<void> {
  const known = new Set((await admin.describeConfigs(resource)).configs.map(({ name }) => name));
  const unknown = names.find((name) => !known.has(name));
  if (unknown === undefined) return;
  const owner = `${resource.type} ${resource.name} in cluster ${resources.clusterId}`;
  throw new RestError(404, `Config ${unknown} cannot be found for ${owner}.`);
}

/** @throws RestError 40002 if the configuration has no value. */
export function givenValue(name: string, value: string | undefined): string {
  if (value === undefined) throw new RestError(40002, `Null value not supported for : ${name}`);
  return value;
}
