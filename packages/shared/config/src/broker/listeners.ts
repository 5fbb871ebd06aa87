/**
 * The listeners of a node: names, security protocols, bound and advertised addresses, and which of them are for
 * controllers.
 *
 * Built once per configuration. Source: KafkaConfig's and AbstractKafkaConfig's listener methods.
 */
import type { ConfigValues } from '../config-values.ts';
import type { BrokerConfigValues } from '../generated/broker-configs.ts';
import { parseQuorumVoters } from '../quorum-endpoints.ts';
import { parseCsvMap } from './csv-map.ts';
import { type Endpoint, normalizeListenerName, parseEndpoints, type SecurityProtocol } from './endpoint.ts';
import { ruleError } from './requirement.ts';

const protocolMap = 'listener.security.protocol.map';
const protocolNames: ReadonlySet<string> = new Set(['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL']);

/** The part of a configuration from which listeners are derived. */
export interface ListenerSource {
  readonly originals: ReadonlyMap<string, string>;
  readonly values: ConfigValues<BrokerConfigValues>;
}

/** The listener that brokers use to connect to each other. */
export interface InterBrokerListener {
  readonly name: string;
  readonly securityProtocol: SecurityProtocol;
}

/** @throws the constructor throws `ConfigError`. */
export class Listeners {
  readonly #source: ListenerSource;
  readonly securityProtocols: ReadonlyMap<string, SecurityProtocol>;
  /** The addresses to bind. */
  readonly all: readonly Endpoint[];

  constructor(source: ListenerSource) {
    this.#source = source;
    this.securityProtocols = effectiveSecurityProtocols(source);
    this.all = parseEndpoints(source.values.get('listeners'), this.securityProtocols, true);
  }

  /** The value of `controller.listener.names`. Brokers connect to the first one. */
  get controllerNames(): readonly string[] {
    return this.#source.values.get('controller.listener.names');
  }

  /** The listeners of the controller role. */
  get controller(): readonly Endpoint[] {
    return this.all.filter((one) => this.controllerNames.includes(one.listener));
  }

  /** The listeners of the broker role. */
  get broker(): readonly Endpoint[] {
    return this.all.filter((one) => !this.controllerNames.includes(one.listener));
  }

  /**
   * The endpoints that a broker registers.
   *
   * @throws ConfigError
   */
  get advertisedBroker(): readonly Endpoint[] {
    return (this.#advertised() ?? this.all).filter((one) => !this.controllerNames.includes(one.listener));
  }

  /**
   * The endpoints that a controller registers, in the order of controller.listener.names.
   *
   * @throws ConfigError
   */
  get advertisedController(): readonly Endpoint[] {
    const advertised = this.#advertised() ?? [];
    return this.controllerNames.flatMap((name, index) => {
      const sameName = (one: Endpoint): boolean => one.listener === normalizeListenerName(name);
      const bound = this.controller.find(sameName);
      const found =
        advertised.filter((one) => this.controllerNames.includes(one.listener)).find(sameName) ??
        (bound === undefined ? undefined : this.#advertisedFor(bound, index === 0));
      return found === undefined ? [] : [found];
    });
  }

  /** @throws ConfigError */
  get interBroker(): InterBrokerListener {
    const { originals, values } = this.#source;
    const name = values.get('inter.broker.listener.name');
    if (name === null) {
      const protocol = values.get('security.inter.broker.protocol') as SecurityProtocol;
      return { name: protocol, securityProtocol: protocol };
    }
    if (originals.has('security.inter.broker.protocol')) {
      const text = 'Only one of inter.broker.listener.name and security.inter.broker.protocol should be set.';
      throw ruleError('inter.broker.listener.name', text);
    }
    const listener = normalizeListenerName(name);
    const securityProtocol = this.securityProtocols.get(listener);
    if (securityProtocol === undefined) {
      const text = `Listener with name ${listener} defined in inter.broker.listener.name not found in ${protocolMap}.`;
      throw ruleError('inter.broker.listener.name', text);
    }
    return { name: listener, securityProtocol };
  }

  /**
   * The listeners that are opened before the broker is ready.
   *
   * @throws ConfigError
   */
  get earlyStart(): ReadonlySet<string> {
    const configured = this.#source.values.get('early.start.listeners');
    if (configured === null) return new Set(this.controller.map((one) => one.listener));
    const names = configured.map((name) => name.trim()).filter((name) => name !== '');
    for (const name of names) {
      if (!this.all.some((one) => one.listener === name)) {
        const text = `early.start.listeners contains listener ${name}, but this is not contained in listeners or controller.listener.names`;
        throw ruleError('early.start.listeners', text);
      }
    }
    return new Set(names);
  }

  #advertised(): Endpoint[] | undefined {
    const entries = this.#source.values.get('advertised.listeners');
    return entries === null ? undefined : parseEndpoints(entries, this.securityProtocols, false);
  }

  /**
   * Returns the endpoint to advertise for a controller listener that `advertised.listeners` does not list. If the
   * listener is bound to a wildcard host, the endpoint uses this node's address from the static voters instead.
   */
  #advertisedFor(bound: Endpoint, isDefault: boolean): Endpoint {
    if (isDefault && (bound.host === null || bound.host === '0.0.0.0')) {
      const voters = parseQuorumVoters(this.#source.values.get('controller.quorum.voters'), true);
      const voter = voters.get(this.#source.values.get('node.id'));
      if (voter !== undefined) return { ...bound, host: voter.host, port: voter.port };
    }
    return bound.host === '0.0.0.0' ? { ...bound, host: null } : bound;
  }
}

/** Returns the protocol of each listener name. Controller listeners default to PLAINTEXT if no listener is secured. */
function effectiveSecurityProtocols({ originals, values }: ListenerSource): Map<string, SecurityProtocol> {
  const protocols = new Map<string, SecurityProtocol>();
  for (const [name, protocol] of parseCsvMap(protocolMap, values.get(protocolMap))) {
    protocols.set(normalizeListenerName(name), parseSecurityProtocol(protocol, protocolMap));
  }
  if (originals.has(protocolMap)) return protocols;
  const controllerNames = values.get('controller.listener.names');
  if (controllerNames.some(isSecured) || values.get('listeners').some((one) => isSecured(listenerNameOf(one)))) {
    return protocols;
  }
  for (const name of controllerNames) protocols.set(name, 'PLAINTEXT');
  return protocols;
}

function parseSecurityProtocol(name: string, option: string): SecurityProtocol {
  const protocol = name.toUpperCase();
  if (protocolNames.has(protocol)) return protocol as SecurityProtocol;
  throw ruleError(option, `Invalid security protocol \`${name}\` defined in ${option}`);
}

function isSecured(name: string): boolean {
  return name === 'SSL' || name === 'SASL_SSL' || name === 'SASL_PLAINTEXT';
}

function listenerNameOf(entry: string): string {
  const colon = entry.indexOf(':');
  if (colon < 0) {
    throw ruleError('listeners', `Unable to parse a listener name from ${entry}`);
  }
  return entry.slice(0, colon).toUpperCase();
}
