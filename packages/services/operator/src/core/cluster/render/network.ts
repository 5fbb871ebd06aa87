/** Renders a cluster's Services, Ingresses, routes and NetworkPolicy. */
import { INGRESS, NETWORK_POLICY, ROUTE, SERVICE, TLS_ROUTE } from '../../kinds.ts';
import { buildMetadata, type MetadataTemplate } from '../../templates.ts';
import { isBroker, type NodeState } from '../cluster-state.ts';
import { CONTROLLER_PORT, METRICS_PORT, portName, REPLICATION_PORT } from '../names.ts';
import type { ClusterView } from '../observed.ts';
import type { Exposure, IpFamilies, Listener } from '../resources.ts';
import type { ClusterSpec } from '../spec/cluster-spec.ts';
import { brokerExposure, isRouted } from '../spec/listeners.ts';
import { type Rendered, rendered } from './rendered.ts';

const servicePort = (name: string, port: number) => ({ name, port, targetPort: port, protocol: 'TCP' });
const familiesOf = ({ ipFamilies, ipFamilyPolicy }: IpFamilies = {}) => ({ ipFamilies, ipFamilyPolicy });

export function renderNetwork(view: ClusterView): Rendered[] {
  const { spec, clusterState } = view;
  const { names, kafka } = spec;
  const { bootstrapService, brokersService } = kafka.template ?? {};
  const internal = kafka.listeners.filter(({ type }) => type === 'internal');
  const ports = [
    servicePort('tcp-replication', REPLICATION_PORT),
    ...internal.map((one) => servicePort(portName(one), one.port)),
  ];
  const exposed = kafka.listeners.filter(({ type }) => type !== 'internal');

  return [
    rendered(SERVICE, buildMetadata(names.brokers, names.labels(), brokersService), {
      spec: {
        clusterIP: 'None',
        // Nodes must find each other before they are ready.
        publishNotReadyAddresses: true,
        selector: names.selector,
        ports: [servicePort('tcp-ctrlplane', CONTROLLER_PORT), ...ports],
        ...familiesOf(brokersService),
      },
    }),
    rendered(
      SERVICE,
      buildMetadata(names.bootstrap, { ...names.labels(), 'strimzi.io/discovery': 'true' }, bootstrapService),
      {
        spec: { selector: bootstrapSelector(view), ports, ...familiesOf(bootstrapService) },
      },
    ),
    ...exposed.flatMap((listener) =>
      [undefined, ...clusterState.nodes.filter(isBroker)].flatMap((node) => expose(view, listener, node)),
    ),
    networkPolicy(spec),
  ];
}

/**
 * Returns the pod selector of the bootstrap Services. It matches no pod until a new cluster has its dynamic
 * configurations, such as `min.insync.replicas`.
 */
function bootstrapSelector({ spec, clusterState }: ClusterView) {
  return { ...spec.names.selector, 'strimzi.io/broker-role': clusterState.isNew ? 'pending' : 'true' };
}

/**
 * Renders the objects that expose a listener for one broker: the Service, and possibly an Ingress or route. If `node`
 * is undefined, the objects are for bootstrapping.
 */
function expose(view: ClusterView, listener: Listener, node: NodeState | undefined): Rendered[] {
  const { names, kafka, pools } = view.spec;
  const { type, configuration: config = {} } = listener;
  if (node === undefined && config.createBootstrapService === false) return [];

  const exposure: Exposure = node === undefined ? (config.bootstrap ?? {}) : brokerExposure(listener, names, node);
  const template = node ? pools.get(node.pool)?.template.perPodService : kafka.template?.externalBootstrapService;
  const own = isRouted(listener) ? undefined : { metadata: exposure };
  const metadata = buildMetadata(names.listenerService(listener, node), names.labels(node), template, own);

  const spec = {
    type: type === 'nodeport' ? 'NodePort' : type === 'loadbalancer' ? 'LoadBalancer' : 'ClusterIP',
    selector: node
      ? { ...names.selector, 'statefulset.kubernetes.io/pod-name': names.pod(node) }
      : bootstrapSelector(view),
    ports: [{ ...servicePort(portName(listener), listener.port), nodePort: exposure.nodePort }],
    // A broker can lead partitions before its pod is ready, so its own Service must already reach it.
    publishNotReadyAddresses: config.publishNotReadyAddresses ?? node !== undefined,
    externalIPs: exposure.externalIPs,
    loadBalancerIP: exposure.loadBalancerIP,
    loadBalancerClass: type === 'loadbalancer' ? config.class : undefined,
    loadBalancerSourceRanges: config.loadBalancerSourceRanges,
    allocateLoadBalancerNodePorts: config.allocateLoadBalancerNodePorts,
    externalTrafficPolicy: config.externalTrafficPolicy,
    ...familiesOf(config),
  };

  const service = rendered(SERVICE, { ...metadata, finalizers: config.finalizers ?? [] }, { spec });
  return isRouted(listener) ? [service, routeTo(view.spec, listener, node, exposure)] : [service];
}

/** Returns the Ingress, Route or TLSRoute in front of a Service. */
function routeTo(
  { names, kafka, pools }: ClusterSpec,
  listener: Listener,
  node: NodeState | undefined,
  exposure: Exposure,
): Rendered {
  const { type, port, configuration: config = {} } = listener;
  const name = names.listenerService(listener, node);
  const { host } = exposure;
  const { externalBootstrapRoute, externalBootstrapIngress } = kafka.template ?? {};
  const { perPodRoute, perPodIngress } = (node && pools.get(node.pool)?.template) ?? {};
  const templates =
    type === 'ingress'
      ? [PASSTHROUGH, node ? perPodIngress : externalBootstrapIngress]
      : [node ? perPodRoute : externalBootstrapRoute];

  const metadata = buildMetadata(names.listenerRoute(listener, node), names.labels(node), ...templates, {
    metadata: exposure,
  });
  if (type === 'ingress') {
    const paths = [{ path: '/', pathType: 'Prefix', backend: { service: { name, port: { number: port } } } }];
    const spec = { ingressClassName: config.class, tls: [{ hosts: [host] }], rules: [{ host, http: { paths } }] };
    return rendered(INGRESS, metadata, { spec });
  }

  const route = {
    host,
    to: { kind: 'Service', name },
    port: { targetPort: port },
    tls: { termination: 'passthrough' },
  };
  const tlsRoute = { parentRefs: config.parentRefs, hostnames: [host], rules: [{ backendRefs: [{ name, port }] }] };
  return type === 'route'
    ? rendered(ROUTE, metadata, { spec: route })
    : rendered(TLS_ROUTE, metadata, { spec: tlsRoute });
}

const PASSTHROUGH: MetadataTemplate = {
  metadata: {
    annotations: {
      'ingress.kubernetes.io/ssl-passthrough': 'true',
      'nginx.ingress.kubernetes.io/ssl-passthrough': 'true',
      'nginx.ingress.kubernetes.io/backend-protocol': 'HTTPS',
    },
  },
};

function networkPolicy({ names, kafka, installation }: ClusterSpec): Rendered {
  const rule = (port: number, from?: readonly object[]) => ({ ports: [{ port, protocol: 'TCP' }], from });
  const podSelector = { matchLabels: names.selector };
  const operator = {
    namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': installation.namespace } },
    podSelector: { matchLabels: installation.podLabels },
  };
  const ingress = [
    ...[CONTROLLER_PORT, REPLICATION_PORT].map((port) => rule(port, [{ podSelector }, operator])),
    ...kafka.listeners.map(({ port, networkPolicyPeers }) => rule(port, networkPolicyPeers)),
    ...(kafka.metricsConfig === undefined ? [] : [rule(METRICS_PORT)]),
  ];
  const metadata = buildMetadata(`${names.cluster}-network-policy-kafka`, names.labels());
  return rendered(NETWORK_POLICY, metadata, { spec: { podSelector, policyTypes: ['Ingress'], ingress } });
}
