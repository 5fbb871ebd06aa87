/** Computes the addresses at which clients reach the bootstrap service and each broker. */
import { ROUTE, SERVICE } from '../../kinds.ts';
import { isBroker, type NodeState } from '../cluster-state.ts';
import type { NodeName } from '../names.ts';
import { type ClusterView, find } from '../observed.ts';
import { placementOf, podOf } from '../pods.ts';
import type { Listener } from '../resources.ts';
import { brokerExposure, isRouted } from '../spec/listeners.ts';

/** The host or the port is undefined until Kubernetes has assigned it, as for a load balancer or a node port. */
export interface Address {
  readonly host: string | undefined;
  readonly port: number | undefined;
}

const HTTPS_PORT = 443;

export const addressKey = ({ name }: Listener): string => `address.${name}`;
export const addressText = ({ host, port }: Address): string => `${host?.includes(':') ? `[${host}]` : host}:${port}`;

/** Returns the address that Kubernetes has assigned to a broker, or to the bootstrap service if `node` is undefined. */
function assignedAddress(view: ClusterView, listener: Listener, node: NodeName | undefined): Address {
  const { names, installation } = view.spec;
  const { type, port, configuration = {} } = listener;
  const name = names.listenerService(listener, node);
  const service = find(view.observed, SERVICE, name);
  if (isRouted(listener)) {
    const host = (node === undefined ? configuration.bootstrap : brokerExposure(listener, names, node))?.host;
    const route = find(view.observed, ROUTE, names.listenerRoute(listener, node));
    return { host: host ?? route?.status?.ingress?.[0]?.host, port: HTTPS_PORT };
  }

  if (type === 'nodeport')
    return {
      host: node && placementOf(podOf(view, node)).get(addressKey(listener)),
      port: service?.spec?.ports?.[0]?.nodePort,
    };

  if (type === 'loadbalancer') {
    const [ingress] = service?.status?.loadBalancer?.ingress ?? [];
    return { host: ingress?.hostname ?? ingress?.ip, port };
  }

  const internal = node === undefined ? names.serviceHost(names.bootstrap) : names.nodeHost(node);
  const host = type === 'internal' ? internal : names.serviceHost(name);
  return { host: configuration.useServiceDnsDomain ? `${host}.${installation.dnsDomain}` : host, port };
}

/**
 * Returns the address for `advertised.listeners`.
 *
 * A node port listener without `advertisedHost` gets a variable as its host. The broker resolves the variable from its
 * placement file at startup.
 */
export function advertisedAddress(view: ClusterView, listener: Listener, node: NodeName): Address {
  const { advertisedHost, advertisedPort } = brokerExposure(listener, view.spec.names, node);
  const { host, port } = assignedAddress(view, listener, node);
  const placed =
    listener.type === 'nodeport' ? `\${strimzifile:/opt/kafka/init/placement:${addressKey(listener)}}` : host;
  return { host: advertisedHost ?? placed, port: advertisedPort ?? port };
}

export function bootstrapAddresses(view: ClusterView, listener: Listener): Address[] {
  const own = assignedAddress(view, listener, undefined);
  if (listener.type !== 'nodeport' && listener.configuration?.createBootstrapService !== false) return [own];
  const addresses = view.clusterState.nodes.filter(isBroker).map((node) => {
    const { host, port } = assignedAddress(view, listener, node);
    return {
      host: brokerExposure(listener, view.spec.names, node).advertisedHost ?? host,
      port: listener.type === 'nodeport' ? own.port : port,
    };
  });
  return [...new Map(addresses.map((address) => [addressText(address), address])).values()];
}

/**
 * Returns the subject alternative names for a node's certificate: all DNS names and IP addresses at which it can be
 * reached.
 */
export function subjectAltNames(view: ClusterView, node: NodeState): string[] {
  const { names, installation, kafka } = view.spec;
  const forms = (service: string): string[] => {
    const host = names.serviceHost(service);
    return [service, `${service}.${names.namespace}`, host, `${host}.${installation.dnsDomain}`];
  };
  const external = (isBroker(node) ? kafka.listeners : []).flatMap((listener) => [
    ...(listener.configuration?.bootstrap?.alternativeNames ?? []),
    ...(listener.type === 'cluster-ip'
      ? [undefined, node].flatMap((one) => forms(names.listenerService(listener, one)))
      : []),
    // Every broker's certificate needs all bootstrap addresses, because the bootstrap node port on any Kubernetes node
    // can forward to any broker.
    ...bootstrapAddresses(view, listener).map(({ host }) => host),
    assignedAddress(view, listener, node).host,
    brokerExposure(listener, names, node).advertisedHost,
  ]);
  const own = [names.bootstrap, names.brokers, `${names.pod(node)}.${names.brokers}`].flatMap(forms);
  return [...new Set([...own, ...external])].filter((host) => host !== undefined).sort();
}
