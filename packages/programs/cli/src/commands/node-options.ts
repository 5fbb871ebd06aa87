/**
 * Turns a few options into the properties of one node, so that most users need no server.properties file.
 *
 * Options override the file given with --config, and --set overrides both. This file does no I/O.
 */
import { envName, UsageError } from '@skarab/command-line';

export const nodeOptions = {
  config: { value: 'FILE', help: 'A server.properties file; options override it.' },
  'log-dir': {
    value: 'DIR',
    short: 'd',
    help: 'Directory for records and metadata (log.dirs); ./data unless the file sets it.',
  },
  'broker-id': { value: 'N', help: 'ID of this node (node.id); 1 unless the file sets it.' },
  'listen-addr': {
    value: 'HOST:PORT',
    help: 'Address to listen on for clients; 127.0.0.1:9092 unless the file sets it. Port 0 selects a free port.',
  },
  'advertised-addr': {
    value: 'HOST:PORT',
    help: 'Address that clients connect to, if it differs from --listen-addr.',
  },
  'controller-listener': {
    value: 'HOST:PORT',
    help: 'Address to listen on for controllers; by default the port after the one of --listen-addr.',
  },
  set: { value: 'KEY=VALUE', short: 'o', multiple: true, noEnv: true, help: 'Any Kafka broker configuration.' },
} as const;

/** Options of a running node that are not Kafka configurations. */
export const observabilityOptions = {
  'metrics-addr': {
    value: 'HOST:PORT',
    help: 'Serve /metrics (Prometheus), /healthz and /readyz at this address; off by default.',
  },
  'metrics-allowed-hosts': {
    value: 'NAMES',
    help: 'Host names by which --metrics-addr may be reached besides IP addresses and those of the node, separated by commas, or *.',
  },
  'client-metrics-url': {
    value: 'URL',
    help: 'Accept the metrics of clients (KIP-714) and send them to this OTLP/HTTP address, such as http://localhost:4318/v1/metrics; off by default.',
  },
} as const;

export interface ObservabilityValues {
  readonly 'metrics-addr'?: string | undefined;
  readonly 'metrics-allowed-hosts'?: string | undefined;
  readonly 'client-metrics-url'?: string | undefined;
}

/**
 * Returns the addresses that are set.
 *
 * @throws UsageError
 */
export function observabilityAddresses(values: ObservabilityValues): {
  observability?: Address & { readonly allowedHosts?: readonly string[] };
  clientMetricsUrl?: URL;
} {
  const { 'metrics-addr': address, 'client-metrics-url': url } = values;
  const allowedHosts = values['metrics-allowed-hosts']?.match(/[^\s,]+/g);
  return {
    ...(address !== undefined && {
      observability: { ...parseAddress('metrics-addr', address), ...(allowedHosts && { allowedHosts }) },
    }),
    ...(url !== undefined && { clientMetricsUrl: parseHttpUrl('client-metrics-url', url) }),
  };
}

/** Options that turn the configuration of one node into several nodes on this host. */
export const hostOptions = {
  nodes: {
    value: 'N',
    help: 'Run N brokers on this host, to use more cores; 1 by default. Each additional one adds 10000 to node.id, and has its directories in LOG_DIR/nodes.',
  },
  'port-step': { value: 'N', help: 'What each additional node adds to every port; 10 by default.' },
} as const;

export interface HostValues {
  readonly nodes?: string | undefined;
  readonly 'port-step'?: string | undefined;
}

export interface HostShape {
  readonly nodes: number;
  readonly portStep: number;
}

/** @throws UsageError */
export function hostShape(values: HostValues): HostShape {
  const count = (option: keyof HostValues, fallback: number, max: number): number => {
    const text = values[option] || String(fallback);
    if (/^[1-9]\d*$/.test(text) && Number(text) <= max) return Number(text);
    throw new UsageError(
      `invalid value '${text}' for --${option} (${envName(option)}); expected a number from 1 to ${max}`,
    );
  };
  return { nodes: count('nodes', 1, 256), portStep: count('port-step', 10, 65_535) };
}

export interface NodeOptionValues {
  readonly 'log-dir'?: string | undefined;
  readonly 'broker-id'?: string | undefined;
  readonly 'listen-addr'?: string | undefined;
  readonly 'advertised-addr'?: string | undefined;
  readonly 'controller-listener'?: string | undefined;
  readonly set: readonly string[];
}

export interface Address {
  readonly host: string;
  readonly port: number;
}

const DEFAULT_LOG_DIR = './data';

/**
 * Returns the properties of a configuration file, overridden by the command-line options. If the file has no
 * `process.roles`, the node is both broker and controller.
 *
 * @throws UsageError
 */
export function nodeProperties(
  values: NodeOptionValues,
  file: ReadonlyMap<string, string> = new Map(),
): Map<string, string> {
  const properties = new Map(file);
  const id = values['broker-id'];
  if (id !== undefined) {
    if (!/^\d+$/.test(id))
      throw new UsageError(`invalid value '${id}' for --broker-id; expected a non-negative integer`);
    properties.delete('broker.id');
    properties.set('node.id', id);
  }

  if (values['log-dir'] !== undefined) {
    properties.delete('log.dir');
    properties.set('log.dirs', values['log-dir']);
  }

  if (!properties.has('log.dirs') && !properties.has('log.dir')) properties.set('log.dirs', DEFAULT_LOG_DIR);
  const addresses = ['listen-addr', 'advertised-addr', 'controller-listener'] as const;
  if (!properties.has('process.roles') || addresses.some((name) => values[name] !== undefined))
    setListeners(values, properties);
  if (!properties.has('node.id') && !properties.has('broker.id')) properties.set('node.id', '1');
  return withSettings(properties, values.set);
}

/**
 * Applies the values of `--set`.
 *
 * @throws UsageError
 */
export function withSettings(properties: ReadonlyMap<string, string>, set: readonly string[]): Map<string, string> {
  const result = new Map(properties);
  for (const pair of set) {
    const equals = pair.indexOf('=');
    if (equals <= 0) throw new UsageError(`invalid value '${pair}' for --set; expected KEY=VALUE`);
    result.set(pair.slice(0, equals).trim(), pair.slice(equals + 1));
  }
  return result;
}

function setListeners(values: NodeOptionValues, properties: Map<string, string>): void {
  const listen = parseAddress('listen-addr', values['listen-addr'] ?? '127.0.0.1:9092');
  const advertised =
    values['advertised-addr'] === undefined ? listen : parseAddress('advertised-addr', values['advertised-addr']);
  const controller = controllerAddress(values['controller-listener'], listen);

  // Replace a wildcard in the advertised address, because clients cannot connect to a wildcard address.
  const reachable = isWildcard(advertised.host) ? { ...advertised, host: 'localhost' } : advertised;
  properties.set('process.roles', 'broker,controller');
  properties.set('listeners', `PLAINTEXT://${show(listen)},CONTROLLER://${show(controller)}`);
  properties.set('advertised.listeners', `PLAINTEXT://${show(reachable)}`);
  properties.set('controller.listener.names', 'CONTROLLER');
  properties.set('inter.broker.listener.name', 'PLAINTEXT');
  properties.set('listener.security.protocol.map', 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT');

  if (!properties.has('controller.quorum.voters')) {
    properties.set(
      'controller.quorum.bootstrap.servers',
      show({ ...controller, port: controller.port === 0 ? 9093 : controller.port }),
    );
  }

  for (const name of ['offsets.topic', 'transaction.state.log', 'share.coordinator.state.topic']) {
    setDefault(properties, `${name}.replication.factor`, '1');
  }

  setDefault(properties, 'transaction.state.log.min.isr', '1');
  setDefault(properties, 'share.coordinator.state.topic.min.isr', '1');
}

function controllerAddress(text: string | undefined, listen: Address): Address {
  if (text !== undefined) return parseAddress('controller-listener', text.replace(/^[A-Z_]+:\/\//, ''));
  const host = isWildcard(listen.host) ? '127.0.0.1' : listen.host;
  return { host, port: listen.port === 0 ? 0 : listen.port + 1 };
}

function setDefault(properties: Map<string, string>, name: string, value: string): void {
  if (!properties.has(name)) properties.set(name, value);
}

const isWildcard = (host: string): boolean => host === '' || host === '0.0.0.0' || host === '::';

const show = ({ host, port }: Address): string => `${host.includes(':') ? `[${host}]` : host}:${port}`;

/**
 * Parses the HTTP URL of an option.
 *
 * @throws UsageError, whose message omits the URL because it may contain a password.
 */
function parseHttpUrl(option: string, text: string): URL {
  const url = URL.parse(text);
  if (url === null || !/^https?:$/.test(url.protocol))
    throw new UsageError(`invalid value for --${option}; expected http://… or https://…`);
  return url;
}

/** Parses `host:port`, `:port` or `[v6]:port`. */
export function parseAddress(option: string, text: string): Address {
  const match = /^(?:\[([^\]]+)\]|([^:[\]]*)):(\d{1,5})$/.exec(text);
  const port = Number(match?.[3]);
  if (match === null || port > 65535)
    throw new UsageError(`invalid value '${text}' for --${option}; expected HOST:PORT`);
  return { host: match[1] ?? match[2] ?? '', port };
}
