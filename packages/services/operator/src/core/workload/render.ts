/**
 * Renders the Kubernetes objects that run a service. The pods are in a StatefulSet, because a restarted Kafka Connect
 * worker only gets its tasks back if its address stays the same.
 */
import { formatProperties } from '@skarab/config';
import { type Rendered, rendered } from '../cluster/render/rendered.ts';
import { JWKS_URL } from '../cluster/spec/authentication.ts';
import { InvalidResourceError, type Notice } from '../conditions.ts';
import type { Installation } from '../installation.ts';
import { DISRUPTION_BUDGET, NETWORK_POLICY, SERVICE, SERVICE_ACCOUNT } from '../kinds.ts';
import type { KubeObject, StringMap } from '../objects.ts';
import { CLUSTER_LABEL } from '../ownership.ts';
import { secretData } from '../secrets.ts';
import { buildMetadata, checkMounts, podFieldsOf, securityContextsOf } from '../templates.ts';
import { TOKEN_URL } from './client.ts';
import { STATEFUL_SET, type WorkloadSpec } from './spec.ts';

export const CONFIG_PATH = '/opt/kafka/custom-config';
export const MAIN_FILE = 'service.properties';
/**
 * An annotation that changes with the configuration files, and so restarts the pods. Its value is random, because a
 * digest would help an attacker to guess the passwords in the files.
 */
export const FILES_REVISION = 'skarab.io/files';

export interface Component {
  /** The suffix of the component's object names, such as `connect`. */
  readonly suffix: string;
  /** The value of the label `strimzi.io/component-type`. */
  readonly type: string;
  /** The `skarab` subcommand that the container runs. */
  readonly command: string;
  readonly port: number;
}

export interface Workload extends Component {
  readonly resource: KubeObject;
  readonly spec: WorkloadSpec;
  /** The properties files to mount, by file name. The service is started with `MAIN_FILE`. */
  readonly files: Readonly<Record<string, StringMap>>;
  /**
   * The NetworkPolicy peers that may reach the REST API besides the service's own pods and the operator. If undefined,
   * no policy is created.
   */
  readonly peers: readonly object[] | undefined;
  readonly https?: boolean | undefined;
  readonly warnings: readonly Notice[];
}

export const nameOf = ({ metadata }: KubeObject, { suffix }: Component): string => `${metadata.name}-${suffix}`;

export const urlOf = (resource: KubeObject, component: Component, https = false): string =>
  `${https ? 'https' : 'http'}://${nameOf(resource, component)}-api.${resource.metadata.namespace}.svc:${component.port}`;

/**
 * Returns the `allowed.hosts` setting, which lists the Service's short DNS names, those without `.svc`. A service
 * without authentication would otherwise reject these names in the Host header.
 */
export function allowedHostsConfig(resource: KubeObject, component: Component): StringMap {
  const name = nameOf(resource, component);
  const { namespace } = resource.metadata;
  return { 'allowed.hosts': `${name}-api.${namespace},${name}.${namespace},*.${name},*.${name}.${namespace}` };
}

export const selectorOf = ({ resource, ...component }: Workload): StringMap => ({
  [CLUSTER_LABEL]: resource.metadata.name,
  'strimzi.io/kind': resource.kind,
  'strimzi.io/name': nameOf(resource, component),
});

export const labelsOf = (workload: Workload): StringMap => ({
  ...selectorOf(workload),
  'strimzi.io/component-type': workload.type,
  'app.kubernetes.io/name': workload.type,
});

export const renderFiles = ({ files }: Workload): StringMap =>
  secretData(
    Object.fromEntries(
      Object.entries(files).map(([name, file]) => [name, formatProperties(new Map(Object.entries(file).sort()))]),
    ),
  );

export const isStrimziImage = (image = ''): boolean =>
  /(^|\/)(strimzi\/kafka|amq-streams\/kafka[^:@]*)([:@]|$)/.test(image);

/** @throws InvalidResourceError if the name or a volume mount is invalid. */
export function checkWorkload(workload: Workload): void {
  const name = nameOf(workload.resource, workload);
  // Kubernetes forms a label value by appending 11 characters to the StatefulSet's name. A label value may have at most
  // 63 characters.
  if (!/^[a-z][-a-z0-9]{0,51}$/.test(name))
    throw new InvalidResourceError(
      `${name} must have at most 52 characters, have no dots, and begin with a letter. Choose another name.`,
    );
  checkMounts(containerTemplate(workload));
}

const containerTemplate = ({ spec: { template } }: Workload) => template?.connectContainer ?? template?.container;
const propertiesOf = ({ files }: Workload) => Object.values(files).flatMap((file) => Object.entries(file));

/**
 * Renders all objects except the configuration Secret. The StatefulSet comes last, so that no pod runs before its
 * NetworkPolicy exists.
 */
export function renderWorkload(workload: Workload, filesRevision: string, installation: Installation): Rendered[] {
  const { port, peers, spec } = workload;
  const { apiService, headlessService, serviceAccount, podDisruptionBudget, podSet, pod } = spec.template ?? {};
  const name = nameOf(workload.resource, workload);
  const labels = labelsOf(workload);
  const selector = selectorOf(workload);
  const podSelector = { matchLabels: selector };

  const service = (serviceName: string, template: typeof apiService, more: object) =>
    rendered(SERVICE, buildMetadata(serviceName, labels, template), {
      spec: {
        selector,
        ports: [{ name: 'rest-api', port, targetPort: port }],
        ipFamilies: template?.ipFamilies,
        ipFamilyPolicy: template?.ipFamilyPolicy,
        ...more,
      },
    });

  const operator = {
    namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': installation.namespace } },
    podSelector: { matchLabels: installation.podLabels },
  };
  const ingress = [{ ports: [{ port, protocol: 'TCP' }], from: peers && [{ podSelector }, operator, ...peers] }];

  const { labels: podLabels, annotations } = buildMetadata(
    name,
    { ...labels, 'app.kubernetes.io/instance': workload.resource.metadata.name },
    pod,
  );
  const template = {
    metadata: { labels: podLabels, annotations: { ...annotations, [FILES_REVISION]: filesRevision } },
    spec: podSpec(workload, installation),
  };

  return [
    rendered(SERVICE_ACCOUNT, buildMetadata(name, labels, serviceAccount), {}),
    service(`${name}-api`, apiService, {}),
    service(name, headlessService, { clusterIP: 'None', publishNotReadyAddresses: true }),
    // If `peers` is undefined, create no NetworkPolicy at all. Policies are additive, so a policy that admits everyone
    // would defeat the user's own policies.
    ...(peers === undefined
      ? []
      : [
          rendered(NETWORK_POLICY, buildMetadata(name, labels), {
            spec: { podSelector, policyTypes: ['Ingress'], ingress },
          }),
        ]),
    rendered(DISRUPTION_BUDGET, buildMetadata(name, labels, podDisruptionBudget), {
      spec: { selector: podSelector, maxUnavailable: podDisruptionBudget?.maxUnavailable ?? 1 },
    }),
    // Do not use the default pod management policy, OrderedReady. With it, a pod that is not ready would block the
    // update that fixes it.
    rendered(STATEFUL_SET, buildMetadata(name, labels, podSet), {
      spec: {
        replicas: spec.replicas,
        serviceName: name,
        podManagementPolicy: 'Parallel',
        selector: podSelector,
        template,
      },
    }),
  ];
}

function podSpec(workload: Workload, installation: Installation): object {
  const name = nameOf(workload.resource, workload);
  const template = workload.spec.template?.pod;

  return {
    serviceAccountName: name,
    // Mount the service account token only if the configuration uses Strimzi's Kubernetes config providers, which read
    // Secrets and ConfigMaps. Nothing else calls the Kubernetes API. The user must grant these providers their RBAC
    // permissions.
    automountServiceAccountToken: propertiesOf(workload).some(([, value]) =>
      value.startsWith('io.strimzi.kafka.Kubernetes'),
    ),
    enableServiceLinks: false,
    imagePullSecrets: installation.imagePullSecrets.map((secret) => ({ name: secret })),
    securityContext: securityContextsOf(installation, template, containerTemplate(workload)).pod,
    ...podFieldsOf(template),
    containers: [renderContainer(workload, installation)],
    volumes: [
      { name: 'config', secret: { secretName: `${name}-config` } },
      { name: 'strimzi-tmp', emptyDir: { medium: 'Memory', sizeLimit: template?.tmpDirSizeLimit ?? '5Mi' } },
      ...(template?.volumes ?? []),
    ],
  };
}

const LOG_LEVELS: StringMap = {
  TRACE: 'debug',
  DEBUG: 'debug',
  WARN: 'warn',
  ERROR: 'error',
  FATAL: 'error',
  OFF: 'error',
};

function renderContainer(workload: Workload, installation: Installation): object {
  const { resource, spec, command, port, https } = workload;
  const name = nameOf(resource, workload);
  const template = containerTemplate(workload);
  // With mTLS, the probes can only check the TCP port, because the kubelet has no client certificate.
  const needsCertificate = propertiesOf(workload).some(
    ([key, value]) => key.startsWith('ssl.client.auth') && /^(required|true)$/i.test(value),
  );

  const probe = (path: string, periodSeconds: number, failureThreshold: number) => ({
    ...(needsCertificate ? { tcpSocket: { port } } : { httpGet: { path, port, scheme: https ? 'HTTPS' : 'HTTP' } }),
    timeoutSeconds: 5,
    periodSeconds,
    failureThreshold,
  });

  const level = LOG_LEVELS[spec.logging?.loggers?.['rootLogger.level']?.toUpperCase() ?? ''] ?? 'info';
  const host = `$(POD_NAME).${name}.${resource.metadata.namespace}.svc`;
  const tokenUrls = new Set(
    propertiesOf(workload).flatMap(([key, url]) => (key.endsWith(TOKEN_URL) || key === JWKS_URL ? [url] : [])),
  );

  return {
    name,
    image: spec.image === undefined || isStrimziImage(spec.image) ? installation.image : spec.image,
    imagePullPolicy: installation.imagePullPolicy,
    command: [
      'skarab',
      command,
      '--config',
      `${CONFIG_PATH}/${MAIN_FILE}`,
      '--advertised-host',
      host,
      '--log-level',
      level,
    ],
    env: [
      { name: 'POD_NAME', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } },
      // Disable Node's compile cache. It would be written to /tmp, and Kubernetes evicts a pod whose /tmp exceeds its
      // size limit.
      { name: 'NODE_DISABLE_COMPILE_CACHE', value: '1' },
      ...(tokenUrls.size > 0
        ? [{ name: 'KAFKA_OPTS', value: `-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=${[...tokenUrls].join()}` }]
        : []),
      ...(template?.env ?? []),
    ],
    ports: [{ name: 'rest-api', containerPort: port }],
    resources: spec.resources,
    startupProbe: probe('/healthz', 1, 600),
    livenessProbe: { ...probe('/healthz', 10, 6), ...spec.livenessProbe },
    readinessProbe: { ...probe('/readyz', 2, 3), ...spec.readinessProbe },
    terminationMessagePolicy: 'FallbackToLogsOnError',
    securityContext: securityContextsOf(installation, spec.template?.pod, template).container,
    volumeMounts: [
      { name: 'config', mountPath: CONFIG_PATH },
      { name: 'strimzi-tmp', mountPath: '/tmp' },
      ...(template?.volumeMounts ?? []),
    ],
  };
}
