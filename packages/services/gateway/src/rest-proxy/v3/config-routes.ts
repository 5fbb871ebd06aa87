/**
 * Configurations of topics and brokers, and the defaults of all brokers.
 */
import type { ConfigChange, ConfigEntry, ConfigResource, DescribedResource } from '@skarab/client';
import { fieldsOf, flagIn, listIn, required, textIn } from '../body.ts';
import { RestError } from '../../requests/rest-error.ts';
import { findBroker } from './cluster-routes.ts';
import type { Resource, ResourcePath, Resources } from './resources.ts';
import type { V3Call, V3Routes } from './v3-route.ts';

/** A kind of resource that has configurations, with the shape of its URLs and responses. */
interface ConfigOwner {
  readonly kind: string;
  readonly route: string;
  readonly resourceOf: (call: V3Call) => Promise<ConfigResource>;
  readonly path: (resource: ConfigResource) => ResourcePath;
  readonly fields: (resource: ConfigResource) => Resource;
}

const TOPIC: ConfigOwner = {
  kind: 'KafkaTopicConfig',
  route: '/topics/:topic/configs',
  resourceOf: async ({ param }) => ({ type: 'TOPIC', name: param('topic') }),
  path: ({ name }) => ['topics', name, 'configs'],
  fields: ({ name }) => ({ topic_name: name }),
};

const BROKER: ConfigOwner = {
  kind: 'KafkaBrokerConfig',
  route: '/brokers/:broker/configs',
  // Check that the broker exists, because the admin client would wait a minute for an unknown broker.
  resourceOf: async (call) => ({ type: 'BROKER', name: String((await findBroker(call)).nodeId) }),
  path: ({ name }) => ['brokers', name, 'configs'],
  fields: ({ name }) => ({ broker_id: Number(name) }),
};

const ALL_BROKERS: ConfigOwner = {
  kind: 'KafkaClusterConfig',
  route: '/broker-configs',
  // An empty name stands for the defaults of all brokers.
  resourceOf: async () => ({ type: 'BROKER', name: '' }),
  path: () => ['broker-configs'],
  fields: () => ({ config_type: 'BROKER' }),
};

export function addConfigRoutes(routes: V3Routes): void {
  routes.add('GET', '/topics/-/configs', 'Lists the configurations of all topics', async (call) => {
    const topics = await call.admin.listTopics();
    return listAll(
      call,
      TOPIC,
      topics.map(({ name }) => ({ type: 'TOPIC', name })),
      ['topics', '-', 'configs'],
    );
  });
  routes.add('GET', '/brokers/-/configs', 'Lists the configurations of all brokers', async (call) => {
    const { nodes } = await call.admin.describeCluster();
    const brokers = nodes.map(({ nodeId }): ConfigResource => ({ type: 'BROKER', name: String(nodeId) }));
    return listAll(call, BROKER, brokers, ['brokers', '-', 'configs']);
  });
  for (const owner of [TOPIC, BROKER, ALL_BROKERS]) addRoutesOf(owner, routes);
}

function addRoutesOf(owner: ConfigOwner, routes: V3Routes): void {
  const { route, resourceOf, path } = owner;
  const alter = async (
    call: V3Call,
    change: Omit<ConfigChange, 'type' | 'name'>,
    validateOnly = false,
  ): Promise<void> => {
    const resource = await resourceOf(call);
    // For the defaults of all brokers, Kafka lists only the names that are set, so a name to set cannot be checked.
    const names = [...Object.keys(owner === ALL_BROKERS ? {} : (change.set ?? {})), ...(change.delete ?? [])];
    await checkKnown(call, resource, names);
    await call.admin.alterConfigs({ ...resource, ...change }, { validateOnly });
  };
  routes.add('GET', route, 'Lists configurations', async (call) => {
    const resource = await resourceOf(call);
    return listAll(call, owner, [resource], path(resource));
  });
  routes.add('POST', `${route}:alter`, 'Changes several configurations', async (call) => {
    const { data, validate_only: validateOnly } = await call.body(['data', 'validate_only']);
    const set: Record<string, string> = {};
    const deleted: string[] = [];
    for (const [i, item] of required('data', data, listIn).entries()) {
      const fields = fieldsOf(`data[${i}]`, item, ['name', 'value', 'operation']);
      const name = required(`data[${i}].name`, fields['name'], textIn);
      const operation = textIn(`data[${i}].operation`, fields['operation']) ?? 'SET';
      if (operation === 'DELETE') deleted.push(name);
      else if (operation === 'SET') set[name] = valueIn(name, fields['value']);
      else throw new RestError(400, `data[${i}].operation must be SET or DELETE`);
    }
    await alter(call, { set, delete: deleted }, flagIn('validate_only', validateOnly));
  });
  routes.add('GET', `${route}/:name`, 'Describes a configuration', async (call) => {
    const described = await call.admin.describeConfigs(await resourceOf(call), { includeSynonyms: true });
    const found = described.configs.find(({ name }) => name === call.param('name'));
    if (found === undefined) throw new RestError(404, `Config ${call.param('name')} cannot be found.`);
    return configResource(call.resources, owner, described, found);
  });
  routes.add('PUT', `${route}/:name`, 'Changes a configuration', async (call) => {
    const { value } = await call.body(['value']);
    await alter(call, { set: { [call.param('name')]: valueIn(call.param('name'), value) } });
  });
  routes.add('DELETE', `${route}/:name`, 'Returns a configuration to its default', (call) =>
    alter(call, { delete: [call.param('name')] }),
  );
}

async function listAll(
  { admin, resources }: V3Call,
  owner: ConfigOwner,
  wanted: readonly ConfigResource[],
  path: ResourcePath,
): Promise<Resource> {
  const described = await admin.describeConfigs(wanted, { includeSynonyms: true });
  const configs = described.flatMap((one) =>
    one.configs.map((config) => configResource(resources, owner, one, config)),
  );
  return resources.list(`${owner.kind}List`, path, configs);
}

function configResource(
  resources: Resources,
  { kind, path, fields }: ConfigOwner,
  resource: DescribedResource,
  { name, value, source, isReadOnly, isSensitive, synonyms = [] }: ConfigEntry,
): Resource {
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

/** Refuses unknown names, because Kafka accepts misspelled names except when a topic's value is set. Errors: RestError 404. */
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

/** Returns the value of a configuration as text. Errors: RestError 400, 40002. */
export function valueIn(name: string, value: unknown): string {
  const text = textIn(name, value);
  if (text === undefined) throw new RestError(40002, `Null value not supported for : ${name}`);
  return text;
}
