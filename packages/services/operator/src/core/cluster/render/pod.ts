/** Renders the Pod manifest of a Kafka node. */
import { KAFKA_VERSION } from '@skarab/base';
import { POD } from '../../kinds.ts';
import type { Manifest, StringMap } from '../../objects.ts';
import { type Affinity, buildMetadata, podFieldsOf, securityContextsOf } from '../../templates.ts';
import { isBroker, type NodeState } from '../cluster-state.ts';
import { CONTROLLER_PORT, METRICS_PORT, mountPathOf, portName, REPLICATION_PORT } from '../names.ts';
import type { ClusterView } from '../observed.ts';
import { PLACEMENT, roleLabels } from '../pods.ts';
import { JWKS_URL } from '../spec/authentication.ts';
import type { ClusterSpec } from '../spec/cluster-spec.ts';
import { fillTemplate } from '../spec/listeners.ts';
import type { Pool } from '../spec/pools.ts';
import { CERTIFICATES_PATH } from './node-config.ts';
import { rendered } from './rendered.ts';

const CONFIG_PATH = '/opt/kafka/custom-config';
/** Strimzi needs this pod annotation if the cluster is ever handed back to it. */
const VERSION = { metadata: { annotations: { 'strimzi.io/kafka-version': KAFKA_VERSION } } };

export function renderPod(view: ClusterView, node: NodeState, pool: Pool): Manifest {
  const { names, installation, configuration } = view.spec;
  const name = names.pod(node);
  const template = pool.template.pod;
  const labels = {
    ...names.labels(node),
    ...roleLabels(node.roles),
    'strimzi.io/pod-name': name,
    'statefulset.kubernetes.io/pod-name': name,
  };

  const data = node.volumes.map((volume) => {
    const sizeLimit = pool.volumes.find((one) => one.name === volume.name)?.storage.sizeLimit;
    const source = volume.isPersistent
      ? { persistentVolumeClaim: { claimName: names.pvc(node, volume.name) } }
      : { emptyDir: { sizeLimit } };
    return { name: volume.name, ...source };
  });
  const placement = { path: 'placement', fieldRef: { fieldPath: `metadata.annotations['${PLACEMENT}']` } };

  const spec = {
    hostname: name,
    subdomain: names.brokers,
    serviceAccountName: names.component,
    // Mount the service account token only if the configuration uses Strimzi's Kubernetes config providers, which read
    // Secrets and ConfigMaps. Nothing else calls the Kubernetes API. The user must grant these providers their RBAC
    // permissions.
    automountServiceAccountToken: Object.values(configuration.fixed).some((value) =>
      value.startsWith('io.strimzi.kafka.Kubernetes'),
    ),
    enableServiceLinks: false,
    terminationGracePeriodSeconds: 120,
    imagePullSecrets: installation.imagePullSecrets.map((secret) => ({ name: secret })),
    securityContext: securityContextsOf(installation, template, pool.template.kafkaContainer).pod,
    ...podFieldsOf(template),
    affinity: renderAffinity(view.spec, node, template?.affinity),
    containers: [renderContainer(view, node, pool)],
    volumes: [
      ...data,
      { name: 'config', configMap: { name } },
      { name: 'certificates', secret: { secretName: name } },
      { name: 'placement', downwardAPI: { items: [placement] } },
      { name: 'strimzi-tmp', emptyDir: { medium: 'Memory', sizeLimit: template?.tmpDirSizeLimit ?? '5Mi' } },
      ...(template?.volumes ?? []),
      ...JSON.parse(fillTemplate(JSON.stringify(template?.templatedVolumes ?? []), names, node)),
    ],
  };

  return rendered(POD, buildMetadata(name, labels, template, VERSION), { spec }).object;
}

/**
 * Returns the pod's affinity. With rack awareness, brokers run only on machines that have the rack label, as in
 * Strimzi. They also prefer different racks, unless the template has its own `podAntiAffinity`.
 */
function renderAffinity({ kafka, names }: ClusterSpec, node: NodeState, own: Affinity | undefined): object | undefined {
  const topologyKey = kafka.rack?.topologyKey;
  if (topologyKey === undefined || !isBroker(node)) return own;
  const term = { weight: 100, podAffinityTerm: { topologyKey, labelSelector: { matchLabels: names.selector } } };
  const given = own?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms ?? [];
  const nodeSelectorTerms = (given.length > 0 ? given : [{}]).map((one) => ({
    ...one,
    matchExpressions: [...(one.matchExpressions ?? []), { key: topologyKey, operator: 'Exists' }],
  }));
  return {
    podAntiAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [term] },
    ...own,
    nodeAffinity: { ...own?.nodeAffinity, requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } },
  };
}

function renderContainer(view: ClusterView, node: NodeState, pool: Pool): object {
  const { kafka, image, installation } = view.spec;
  const template = pool.template.kafkaContainer;
  const listeners = (isBroker(node) ? kafka.listeners : []).map((one) => [portName(one), one.port]);
  const ports = [
    ['tcp-ctrlplane', CONTROLLER_PORT],
    ['tcp-replication', REPLICATION_PORT],
    ['tcp-prometheus', METRICS_PORT],
    ...listeners,
  ];

  const probe = (path: string, periodSeconds: number, failureThreshold: number) => ({
    httpGet: { path, port: METRICS_PORT },
    timeoutSeconds: 5,
    periodSeconds,
    failureThreshold,
  });

  const mounts = {
    config: CONFIG_PATH,
    certificates: CERTIFICATES_PATH,
    placement: '/opt/kafka/init',
    'strimzi-tmp': '/tmp',
  };

  return {
    name: 'kafka',
    image,
    imagePullPolicy: installation.imagePullPolicy,
    command: [
      'skarab',
      'container',
      '--config',
      `${CONFIG_PATH}/server.config`,
      '--wait-for',
      '/opt/kafka/init/placement',
    ],
    env: renderEnvironment(view, node, pool),
    ports: ports.map(([name, containerPort]) => ({ name, containerPort })),
    resources: pool.resource.spec?.resources,
    // /healthz also responds during log recovery, so the probes never kill a broker that is recovering.
    startupProbe: probe('/healthz', 1, 600),
    livenessProbe: { ...probe('/healthz', 10, 6), ...kafka.livenessProbe },
    readinessProbe: { ...probe('/readyz', 2, 3), ...kafka.readinessProbe },
    terminationMessagePolicy: 'FallbackToLogsOnError',
    securityContext: securityContextsOf(installation, pool.template.pod, template).container,
    volumeMounts: [
      ...node.volumes.map(({ name }) => ({ name, mountPath: mountPathOf(name) })),
      ...Object.entries(mounts).map(([name, mountPath]) => ({ name, mountPath })),
      ...(template?.volumeMounts ?? []),
    ],
  };
}

function renderEnvironment({ spec, clusterState }: ClusterView, node: NodeState, pool: Pool): object[] {
  const given = pool.template.kafkaContainer?.env ?? [];
  const urls = Object.entries(spec.configuration.brokerOnly)
    .filter(([name]) => name.endsWith(JWKS_URL))
    .map(([, url]) => url);
  const allowed = urls.length === 0 ? [] : [`-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=${urls.join()}`];

  // Turn automatic config providers off. A KafkaUser can grant itself ALTER_CONFIGS, and could otherwise configure a
  // provider that reads the node's private keys.
  const options = [
    '-Dorg.apache.kafka.automatic.config.providers=none',
    ...allowed,
    ...given.flatMap(({ name, value }) => (name === 'KAFKA_OPTS' ? (value ?? []) : [])),
  ];

  const values = {
    CLUSTER_ID: clusterState.clusterId,
    SKARAB_METRICS_ADDR: `:${METRICS_PORT}`,
    // Disable Node's compile cache. It would be written to /tmp, and Kubernetes evicts a pod whose /tmp exceeds its
    // size limit.
    NODE_DISABLE_COMPILE_CACHE: '1',
    KAFKA_OPTS: options.join(' '),
    ...logLevels(spec.kafka.logging?.loggers),
  };

  // These values only matter when a new volume is formatted. They come from the ConfigMap, so that changing them does
  // not change the pod and restart it.
  const fromConfigMap = {
    SKARAB_INITIAL_CONTROLLERS: 'initial.controllers',
    SKARAB_RELEASE_VERSION: 'metadata.version',
  };

  return [
    ...Object.entries(values).map(([name, value]) => ({ name, value })),
    ...Object.entries(fromConfigMap).map(([name, key]) => ({
      name,
      valueFrom: { configMapKeyRef: { name: spec.names.pod(node), key } },
    })),
    ...given.filter(({ name, value }) => name !== 'KAFKA_OPTS' || value === undefined),
  ];
}

/**
 * Converts the Log4j 2 keys `rootLogger.level`, `logger.X.name` and `logger.X.level` into the image's environment
 * variables.
 */
function logLevels(loggers: StringMap = {}): StringMap {
  const levels = Object.entries(loggers).flatMap(([key, level]) => {
    const id = /^logger\.(.+)\.level$/.exec(key)?.[1];
    return id === undefined ? [] : [`${loggers[`logger.${id}.name`] ?? id}=${level}`];
  });
  const root = loggers['rootLogger.level'];
  return {
    ...(root && { KAFKA_LOG4J_ROOT_LOGLEVEL: root }),
    ...(levels.length > 0 && { KAFKA_LOG4J_LOGGERS: levels.join() }),
  };
}
