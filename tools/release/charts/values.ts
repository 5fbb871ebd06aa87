/** The values of the charts. */
import type { ServiceCode, ServiceDefinition } from '@skarab/service';
import { brokerConfigSchema, serviceConfigSchema } from './config-schema.ts';
import {
  type Fields,
  flag,
  group,
  integer,
  listOf,
  mapOf,
  oneOf,
  passedOn,
  type Schema,
  text,
  value,
} from './schema.ts';

const NAME = '[a-z0-9]([-a-z0-9.]*[a-z0-9])?';
const QUANTITY: Schema = { type: ['string', 'number'], pattern: '^[0-9]+(\\.[0-9]+)?([KMGTPE]i|[mkMGTPE]|e[0-9]+)?$' };
const TEXTS = mapOf(text());

const resources = (memory: string): Schema =>
  value(
    group({ requests: mapOf(QUANTITY), limits: mapOf(QUANTITY) }),
    { requests: { cpu: '100m', memory: '256Mi' }, limits: { memory } },
    'The requests and limits of each pod. Skarab sizes its memory by the limit.',
  );

const NETWORK_POLICY: Fields = {
  enabled: value(flag, true, 'Whether a NetworkPolicy closes the pods to all but the peers below.'),
  metrics: value(
    listOf(passedOn()),
    [],
    'The peers that may read /metrics, as in a NetworkPolicy. At a service, they reach the API too.',
  ),
};

const imageValues = (repository: string): Schema =>
  group({
    repository: value(text('^[\\w][\\w./:-]*$'), repository, 'The image, without its tag.'),
    tag: value(text('^[\\w.-]*$'), '', 'By default, it is the version of the chart.'),
    digest: value(text('^(sha256:[0-9a-f]{64})?$'), '', 'It replaces the tag.'),
    pullPolicy: value(oneOf('IfNotPresent', 'Always', 'Never'), 'IfNotPresent', 'When a node pulls the image.'),
  });

const POD_VALUES: Fields = {
  networkPolicy: group({
    ...NETWORK_POLICY,
    clients: value(
      listOf(passedOn()),
      [{ podSelector: { matchLabels: { 'skarab.io/client': 'true' } } }],
      'The peers that may use the port for clients, as in a NetworkPolicy. The pods of these charts have this label.',
    ),
  }),
  imagePullSecrets: value(listOf(passedOn('name')), [], 'The image pull Secrets, such as [{name: my-registry}].'),
  secrets: value(listOf(text(`^${NAME}$`)), [], 'The names of Secrets. Each is mounted at /mnt/secrets/NAME.'),
  env: value(listOf(passedOn('name')), [], 'Further environment variables, as in a container.'),
  envFrom: value(
    listOf(passedOn()),
    [],
    'Secrets and ConfigMaps with further environment variables, as in a container.',
  ),
  volumes: value(listOf(passedOn('name')), [], 'Further volumes, as in a pod.'),
  volumeMounts: value(listOf(passedOn('name', 'mountPath')), [], 'Where these volumes are mounted.'),
  initContainers: value(listOf(passedOn('name', 'image')), [], 'Containers that run first, such as to fill a volume.'),
  metrics: group({
    annotations: value(flag, true, 'Whether the pods have the annotations prometheus.io/*.'),
    podMonitor: group({
      enabled: value(flag, false, 'Whether there is a PodMonitor. It needs the Prometheus Operator.'),
      labels: value(TEXTS, {}, 'The labels by which your Prometheus selects it.'),
      endpoint: value(passedOn(), {}, 'Further fields of its endpoint, such as interval, basicAuth or tlsConfig.'),
    }),
  }),
  disruptionBudget: group({
    enabled: value(flag, true, 'Whether there is a PodDisruptionBudget.'),
    maxUnavailable: value(integer(0), 1, 'How many pods may be evicted or unready at a time.'),
  }),
  spread: value(
    mapOf(oneOf('ScheduleAnyway', 'DoNotSchedule')),
    { 'kubernetes.io/hostname': 'ScheduleAnyway' },
    'The labels of nodes over which the pods are spread evenly. With DoNotSchedule, a pod waits if that is impossible.',
  ),
  nodeSelector: value(TEXTS, {}, 'The labels of the nodes that may run the pods.'),
  tolerations: value(listOf(passedOn()), [], 'The taints of nodes that the pods tolerate.'),
  affinity: value(passedOn(), {}, 'Further rules for the scheduler, as in a pod.'),
  priorityClassName: value(text(`^(${NAME})?$`), '', 'The priority of the pods.'),
  podLabels: value(TEXTS, {}, 'Further labels of the pods.'),
  podAnnotations: value(TEXTS, {}, 'Further annotations of the pods.'),
  serviceAccount: group({
    name: value(
      text(`^(${NAME})?$`),
      '',
      'An existing account. By default, the chart creates one without any permissions.',
    ),
    annotations: value(TEXTS, {}, 'The annotations of the created account, such as a role in a cloud.'),
    mountToken: value(flag, false, 'Whether the pods can call Kubernetes, as its configuration providers do.'),
  }),
  user: value(integer(0), 1000, 'The ID of the user and the group. With 0, the platform chooses, as OpenShift does.'),
  terminationGracePeriodSeconds: value(integer(10), 120, 'How long a pod may take to stop before it is killed.'),
  fullnameOverride: value(
    text('^([a-z]([-a-z0-9]{0,44}[a-z0-9])?)?$'),
    '',
    'The name of the objects. By default, it follows from that of the release.',
  ),
  // Helm passes the global values to every subchart.
  global: passedOn(),
  enabled: flag,
};

const PROTOCOL = oneOf('PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL');

export function clusterValues(image: string): Schema {
  return group({
    replicas: value(integer(1), 3, 'The number of nodes. Each is a broker.'),
    controllers: value(oneOf(1, 3, 5, 7), 3, 'How many of the nodes are also controllers. It cannot change later.'),
    allowScaleDown: value(flag, false, 'Whether an upgrade may lower replicas. Move the partitions away first.'),
    clusterId: value(
      text('^([\\w-]{21}[AQgw])?$'),
      '',
      'The output of kafka-storage.sh random-uuid. By default, it follows from namespace and name.',
    ),
    config: value(brokerConfigSchema(), {}, 'The properties of all nodes, such as {log.retention.hours: 24}.'),
    protocols: group({
      client: value(PROTOCOL, 'PLAINTEXT', 'The protocol of the listener CLIENT, on port 9092.'),
      internal: value(PROTOCOL, 'PLAINTEXT', 'The protocol of INTERNAL, between brokers. It cannot change later.'),
      controller: value(PROTOCOL, 'PLAINTEXT', 'The protocol of CONTROLLER. It cannot change later.'),
    }),
    storage: group({
      size: value(QUANTITY, '10Gi', 'The size of the volume of each node.'),
      className: value(text(`^(${NAME})?$`), '', 'Its storage class. By default, it is that of the cluster.'),
    }),
    resources: resources('1Gi'),
    image: imageValues(image),
    ...POD_VALUES,
  });
}

/** What differs from a service's own defaults in Kubernetes. */
const SERVICE_CONFIGS: Readonly<Record<string, object>> = {
  // A restarted pod has a new address, so its tasks need not wait for it to return.
  connect: { 'scheduled.rebalance.max.delay.ms': 0 },
};

export function serviceValues({ name }: ServiceDefinition, { catalogue }: ServiceCode, image: string): Schema {
  const config = serviceConfigSchema(catalogue.settings);
  const address = '[^\\s,]+:[0-9]+';

  return group({
    bootstrapServers: value(
      text(`^${address}(,${address})*$`),
      'skarab:9092',
      'Some brokers of any Kafka cluster, as HOST:PORT, separated by commas.',
    ),
    // Rebalancer tasks and console sessions live in one pod's memory, so these services default to one replica.
    replicas: value(integer(0), name === 'rebalancer' || name === 'console' ? 1 : 2, 'The number of pods.'),
    config: value(config, SERVICE_CONFIGS[name] ?? {}, `The properties of \`skarab ${name}\`.`),
    https: value(flag, false, 'Whether the service listens with TLS. That needs ssl.keystore.* in config.'),
    service: group({
      type: value(oneOf('ClusterIP', 'NodePort', 'LoadBalancer'), 'ClusterIP', 'The type of the Service.'),
      allowAnonymous: value(
        flag,
        false,
        'Whether a type other than ClusterIP may expose a service without authentication.',
      ),
      sessionAffinity: value(oneOf('None', 'ClientIP'), 'None', 'Whether the requests of a client all go to one pod.'),
      annotations: value(TEXTS, {}, 'Its annotations, such as those for a load balancer.'),
    }),
    resources: resources('512Mi'),
    image: imageValues(image),
    ...POD_VALUES,
  });
}

export function operatorValues(image: string): Schema {
  const shared = [
    'imagePullSecrets',
    'env',
    'metrics',
    'disruptionBudget',
    'nodeSelector',
    'tolerations',
    'affinity',
    'priorityClassName',
    'podLabels',
    'podAnnotations',
    'user',
    'fullnameOverride',
    'global',
    'enabled',
  ];

  return group({
    replicas: value(integer(0), 2, 'The number of pods. They elect a leader, which does all the work.'),
    watchNamespaces: value(listOf(text(`^${NAME}$`)), [], 'The namespaces that it serves besides its own.'),
    watchAnyNamespace: value(flag, false, 'Whether it serves all namespaces. It can then read all Secrets.'),
    networkPolicy: group(NETWORK_POLICY),
    readNodes: value(flag, true, 'Whether it may read the nodes of Kubernetes. Racks and node ports need that.'),
    dnsDomain: value(text(`^${NAME}$`), 'cluster.local', 'The domain of the Services.'),
    resources: value(
      group({ requests: mapOf(QUANTITY), limits: mapOf(QUANTITY) }),
      { requests: { cpu: '50m', memory: '128Mi' }, limits: { memory: '512Mi' } },
      'The requests and limits of each pod.',
    ),
    image: imageValues(image),
    ...Object.fromEntries(shared.map((name) => [name, POD_VALUES[name]!])),
  });
}

export function crdValues(): Schema {
  return group({
    strimzi: value(flag, true, 'Whether it has the CRDs of kafka.strimzi.io. Turn it off where Strimzi installs them.'),
    global: POD_VALUES['global']!,
    enabled: flag,
  });
}
