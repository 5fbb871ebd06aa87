/**
 * Converts a Kafka, a KafkaNodePool and a KafkaTopic. In v1, the nodes of a cluster are always described by node pools.
 */
import { KAFKA } from '../../core/cluster/resources.ts';
import { CLUSTER_LABEL } from '../../core/ownership.ts';
import { type Conversion, removeObsolete } from './conversion.ts';
import { YamlMap } from './yaml-map.ts';

const OBSOLETE = [
  'jmxTrans',
  'kafka.template.statefulset',
  'kafkaExporter.template.service',
  ...['cruiseControl', 'entityOperator'].flatMap((pod) => [`${pod}.tlsSidecar`, `${pod}.template.tlsSidecarContainer`]),
  'cruiseControl.brokerCapacity.cpuUtilization',
  'cruiseControl.brokerCapacity.disk',
  'entityOperator.topicOperator.topicMetadataMaxAttempts',
  'entityOperator.topicOperator.zookeeperSessionTimeoutSeconds',
  'entityOperator.userOperator.zookeeperSessionTimeoutSeconds',
];
const REMOVED_CONFIGS = ['inter.broker.protocol.version', 'log.message.format.version'];
const REMOVED_TOPIC_CONFIGS = ['message.format.version', 'message.downconversion.enable'];

export function convertKafka(conversion: Conversion): void {
  const { spec } = conversion;
  removeObsolete(conversion, OBSOLETE);
  for (const name of ['topicOperator', 'userOperator']) {
    const operator = spec.map(`entityOperator.${name}`);
    const seconds = operator?.string('reconciliationIntervalSeconds');
    operator?.rename('reconciliationIntervalSeconds', 'reconciliationIntervalMs', () => `${Number(seconds) * 1000}`);
  }

  const kafka = spec.map('kafka');
  if (kafka === undefined) return;
  removeConfigs(conversion, kafka, REMOVED_CONFIGS);
  reportRemovedSecurity(conversion, kafka);
  convertNodes(conversion, kafka);
}

export function convertTopic(conversion: Conversion): void {
  removeConfigs(conversion, conversion.spec, REMOVED_TOPIC_CONFIGS);
}

function removeConfigs({ changed }: Conversion, owner: YamlMap, names: readonly string[]): void {
  for (const name of names)
    if (owner.map('config')?.node.delete(name)) changed(`${name} was removed, because Kafka 4 does not have it.`);
}

/** The fields stay in the manifest, so that the API server rejects it until the user has replaced them. */
function reportRemovedSecurity({ decide }: Conversion, kafka: YamlMap): void {
  for (const [index, listener] of kafka.maps('listeners').entries()) {
    const path = `spec.kafka.listeners[${index}].authentication`;
    if (listener.map('authentication')?.string('type') === 'oauth')
      decide(`${path} has the type oauth. Use the type custom, with sasl: true and OAUTHBEARER in listenerConfig.`);
    else if (listener.map('authentication')?.has('secrets'))
      decide(`${path} has secrets. Mount them with template.pod.volumes, and update the paths in listenerConfig.`);
  }

  const type = kafka.map('authorization')?.string('type');
  if (type === 'opa')
    decide('spec.kafka.authorization has the type opa. Use the type custom, with opa.authorizer.* in the config.');
  if (type === 'keycloak')
    decide('spec.kafka.authorization has the type keycloak. Use the type simple, and grant ACLs in KafkaUsers.');
}

function convertNodes(conversion: Conversion, kafka: YamlMap): void {
  const { resource, spec, findNearest, decide } = conversion;
  const isEnabled = (feature: string) =>
    resource.map('metadata.annotations')?.string(`strimzi.io/${feature}`) === 'enabled';
  if (isEnabled('kraft')) removeObsolete(conversion, ['zookeeper']);
  const zookeeper = spec.map('zookeeper');

  const name = resource.map('metadata')?.string('name');
  const pools = findNearest(
    (one) => one.string('kind') === 'KafkaNodePool' && one.map('metadata.labels')?.string(CLUSTER_LABEL) === name,
  );
  const brokers = Number(kafka.string('replicas'));
  // Strimzi needed the annotation for as long as it supported ZooKeeper.
  if (isEnabled('node-pools') || (zookeeper === undefined && pools.length > 0))
    useExistingPools(conversion, kafka, pools);
  // A partial resource, such as a Kustomize patch, must not get pools of its own.
  else if (!['listeners', 'replicas', 'storage'].every((field) => kafka.has(field))) return;
  else if (zookeeper !== undefined) addPool(conversion, ['broker'], kafka, 0);
  else {
    addPool(conversion, ['controller', 'broker'], kafka);
    decide('These files have no node pool for this cluster. If it has one elsewhere, remove the new pool.');
  }

  if (zookeeper === undefined) return;
  addPool(conversion, ['controller'], zookeeper, brokers);
  if (kafka.has('template') || zookeeper.has('template'))
    decide(
      "The controllers get spec.kafka.template, with any affinity, and not ZooKeeper's template. Give their pool a template if they need another one.",
    );
  spec.delete('zookeeper');
  decide(
    'KRaft controllers replace ZooKeeper in this manifest, which suits a new cluster. If the cluster is running, do not apply it: migrate to KRaft with Strimzi 0.45 first, and convert the result.',
  );
}

function useExistingPools(conversion: Conversion, kafka: YamlMap, pools: readonly YamlMap[]): void {
  removeObsolete(conversion, ['kafka.replicas', 'kafka.storage']);
  if (!kafka.has('resources')) return;
  if (pools.length === 0) {
    conversion.decide(
      'spec.kafka.resources must move to the node pools, which are not in these files. Move it there by hand.',
    );
    return;
  }

  for (const pool of pools) kafka.clone().move('resources', pool.ensureMap('spec'));
  kafka.delete('resources');
  conversion.changed('spec.kafka.resources has moved to each node pool that had none.');
}

/**
 * The pool `kafka` keeps the names that the pods and PVCs of brokers have without node pools. `firstId` keeps their
 * IDs, to which the settings of listeners refer.
 */
function addPool(conversion: Conversion, roles: readonly string[], source: YamlMap, firstId?: number): void {
  const { resource, findNearest, add, changed, decide } = conversion;
  const owner = resource.ensureMap('metadata');
  const cluster = owner.string('name');
  const isBroker = roles.includes('broker');
  const isShared =
    findNearest((one) => one.string('kind') === 'Kafka' && one.map('metadata')?.string('name') !== cluster).length > 0;
  const name = `${isBroker ? 'kafka' : 'controller'}${isShared ? `-${cluster}` : ''}`;

  const pool = new YamlMap().set('apiVersion', KAFKA.apiVersion).set('kind', 'KafkaNodePool');
  const metadata = pool.ensureMap('metadata').set('name', name);
  owner.clone().move('namespace', metadata);
  owner.clone().move('name', metadata.ensureMap('labels'), CLUSTER_LABEL);
  const replicas = Number(source.string('replicas'));
  if (firstId !== undefined && firstId + replicas > 0)
    metadata.ensureMap('annotations').set('strimzi.io/next-node-ids', `[${firstId}-${firstId + replicas - 1}]`);

  const spec = pool.ensureMap('spec').set('roles', roles);
  for (const field of ['replicas', 'resources', 'storage']) source.move(field, spec);
  add(pool);
  changed(
    `The new KafkaNodePool ${name} has the replicas, resources and storage of spec.${isBroker ? 'kafka' : 'zookeeper'}. No other Kafka in the namespace may have a pool of that name.`,
  );
  if (isShared && isBroker)
    decide(
      `The pool is named ${name}, because the namespace has several Kafkas. That changes the names of pods and PVCs.`,
    );
  convertPool({ ...conversion, spec });
}

export function convertPool({ spec, decide }: Conversion): void {
  const volumes = [spec.map('storage') ?? [], ...spec.maps('storage.volumes')].flat();
  if (volumes.some((volume) => volume.has('overrides')))
    decide('spec.storage has overrides for single brokers. Use one node pool for each storage class.');
}
