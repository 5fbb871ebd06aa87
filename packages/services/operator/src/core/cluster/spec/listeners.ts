/** Checks the listeners of a Kafka. */
import { InvalidResourceError } from '../../conditions.ts';
import type { StringMap } from '../../objects.ts';
import { METRICS_PORT, type Names, type NodeName } from '../names.ts';
import type { Exposure, Listener, ListenerConfiguration } from '../resources.ts';

type Type = Listener['type'];

const ROUTED: readonly Type[] = ['ingress', 'route', 'tlsroute'];
const WITH_SERVICES: readonly Type[] = ['cluster-ip', 'nodeport', 'loadbalancer', ...ROUTED];

/**
 * The fields that apply only to some listener types. On other types they are rejected, because silently ignoring a
 * restriction could leave a listener open.
 */
const LISTENER_TYPES_BY_FIELD: { readonly [Field in keyof ListenerConfiguration]?: readonly Type[] } = {
  class: ['ingress', 'loadbalancer'],
  externalTrafficPolicy: ['nodeport', 'loadbalancer'],
  loadBalancerSourceRanges: ['loadbalancer'],
  allocateLoadBalancerNodePorts: ['loadbalancer'],
  createBootstrapService: ['loadbalancer'],
  finalizers: ['loadbalancer'],
  useServiceDnsDomain: ['internal', 'cluster-ip'],
  preferredNodePortAddressType: ['nodeport'],
  hostTemplate: ROUTED,
  parentRefs: ['tlsroute'],
  ipFamilyPolicy: WITH_SERVICES,
  ipFamilies: WITH_SERVICES,
  publishNotReadyAddresses: WITH_SERVICES,
  perBrokerAnnotationsTemplate: WITH_SERVICES,
  perBrokerLabelsTemplate: WITH_SERVICES,
};

/** The same for the fields of `bootstrap` and of each of the `brokers`. */
const LISTENER_TYPES_BY_EXPOSURE: { readonly [Field in keyof Exposure]?: readonly Type[] } = {
  host: ROUTED,
  nodePort: ['nodeport', 'loadbalancer'],
  loadBalancerIP: ['loadbalancer'],
  externalIPs: ['nodeport'],
  labels: WITH_SERVICES,
  annotations: WITH_SERVICES,
};

/** Whether a value asks for nothing: it is missing, empty, or the default of `createBootstrapService`. */
const isDefault = (field: string, value: unknown): boolean =>
  value === undefined ||
  (field === 'createBootstrapService' && value === true) ||
  (typeof value === 'object' && Object.keys(value ?? {}).length === 0);

function findMisplaced(type: Type, path: string, fields: object, typesByField: object): string | undefined {
  const [field, types] =
    Object.entries(typesByField).find(
      ([name, allowed]) => !isDefault(name, Reflect.get(fields, name)) && !allowed.includes(type),
    ) ?? [];
  return field && `cannot have ${path}.${field}, which is for the types ${types.join(', ')}`;
}

export const isRouted = ({ type }: Listener): boolean => ROUTED.includes(type);

/** @throws InvalidResourceError for the first invalid listener. */
export function checkListeners(listeners: readonly Listener[]): void {
  for (const listener of listeners) {
    const problem = findProblem(listener, listeners);
    if (problem !== undefined) throw new InvalidResourceError(`The listener ${listener.name} ${problem}.`);
  }
}

function findProblem(listener: Listener, all: readonly Listener[]): string | undefined {
  const { name, port, type, tls, authentication, configuration = {} } = listener;
  if (all.some((other) => other !== listener && (other.name === name || other.port === port)))
    return 'needs a name and a port of its own';
  if (port < 9092 || port === METRICS_PORT) return `needs a port from 9092 on, other than ${METRICS_PORT}`;
  // The gateway of a TLSRoute can terminate TLS itself.
  if (
    !tls &&
    (type === 'ingress' || type === 'route' || authentication?.type === 'tls' || configuration.brokerCertChainAndKey)
  )
    return 'needs tls: true';
  const misplaced = [
    findMisplaced(type, 'configuration', configuration, LISTENER_TYPES_BY_FIELD),
    findMisplaced(type, 'configuration.bootstrap', configuration.bootstrap ?? {}, LISTENER_TYPES_BY_EXPOSURE),
    ...(configuration.brokers ?? []).map((one) =>
      findMisplaced(type, 'configuration.brokers', one, LISTENER_TYPES_BY_EXPOSURE),
    ),
  ].find((problem) => problem !== undefined);
  if (misplaced !== undefined) return misplaced;
  if ((type === 'ingress' || type === 'tlsroute') && configuration.bootstrap?.host === undefined)
    return 'needs configuration.bootstrap.host';
  if (type === 'tlsroute' && !configuration.parentRefs?.length) return 'needs configuration.parentRefs';
  return undefined;
}

export const fillTemplate = (template: string, names: Names, node: NodeName): string =>
  template.replaceAll('{nodeId}', String(node.id)).replaceAll('{nodePodName}', names.pod(node));

/**
 * Returns a listener's settings for one broker, with `{nodeId}` and `{nodePodName}` filled in.
 *
 * @throws InvalidResourceError
 */
export function brokerExposure(listener: Listener, names: Names, node: NodeName) {
  const { configuration: config = {} } = listener;
  const own = config.brokers?.find(({ broker }) => broker === node.id);
  const fill = (template: string | undefined) => template && fillTemplate(template, names, node);
  const fillAll = (texts: StringMap = {}): StringMap =>
    Object.fromEntries(Object.entries(texts).map(([key, text]) => [key, fill(text)!]));
  const host = own?.host ?? fill(config.hostTemplate);
  if (host === undefined && (listener.type === 'ingress' || listener.type === 'tlsroute'))
    throw new InvalidResourceError(
      `The listener ${listener.name} needs a host for broker ${node.id}. Set configuration.hostTemplate.`,
    );

  const formula = fill(config.advertisedPortTemplate);
  return {
    ...own,
    host,
    advertisedHost: own?.advertisedHost ?? fill(config.advertisedHostTemplate),
    advertisedPort: own?.advertisedPort ?? (formula === undefined ? undefined : evaluatePortTemplate(formula)),
    labels: own?.labels ?? fillAll(config.perBrokerLabelsTemplate),
    annotations: own?.annotations ?? fillAll(config.perBrokerAnnotationsTemplate),
  };
}

/** Evaluates an `advertisedPortTemplate` with sums, differences and products, such as `9000 + 2 * 10`. */
function evaluatePortTemplate(formula: string): number {
  const text = formula.replaceAll(' ', '');
  const terms = text
    .split(/(?=[+-])/)
    .map((term) => term.split('*').reduce((product, factor) => product * Number(factor), 1));
  const port = terms.reduce((sum, term) => sum + term, 0);
  if (/^\d+([-+*]\d+)*$/.test(text) && port > 0 && port < 65_536) return port;
  throw new InvalidResourceError(
    `The advertisedPortTemplate gives ${formula}, which is not a valid port. Use numbers, {nodeId}, +, - and *.`,
  );
}
