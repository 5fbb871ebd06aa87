/**
 * Derives the TLS and SASL configurations that Bitnami's image generates from variables such as `KAFKA_CLIENT_USERS`,
 * and from certificates at fixed paths.
 */
import { StateError } from '@skarab/base';
import type { Environment } from '@skarab/command-line';
import type { ContainerFiles } from './container-files.ts';
import type { NodeSetup } from './node-setup.ts';

type SecuritySetup = Omit<NodeSetup, 'clusterId' | 'initialControllers'>;
type Properties = ReadonlyMap<string, string>;
type User = readonly [name: string, password: string];
/** Returns the path of a file in one of the configuration directories, or undefined if it is in none. */
type FindFile = (name: string) => string | undefined;

const DEFAULT_PASSWORD = 'bitnami';
const DEFAULT_MECHANISMS = 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512';

const listOf = (text = ''): string[] => text.split(/[\s,;]+/).filter((item) => item !== '');

/**
 * `configured` has the configurations that the user has set. `directories` are searched for certificates.
 *
 * @throws StateError
 */
export function bitnamiSecurity(
  configured: Properties,
  env: Environment,
  files: ContainerFiles,
  directories: readonly string[],
): SecuritySetup {
  const find: FindFile = (name) => directories.map((directory) => `${directory}/${name}`).find(files.exists);
  const protocols = listenerProtocols(configured);
  const usesTls = [...protocols.values()].some((protocol) => protocol.endsWith('SSL'));
  const stores = usesTls && !configured.has('ssl.keystore.location') ? tlsStores(env, files, find) : [];
  const sasl = saslSetup(configured, protocols, env, find('kafka_jaas.conf') !== undefined);

  return {
    ...sasl,
    properties: new Map([...stores, ...clientAuthentication(protocols, env), ...sasl.properties]),
    clientProperties: new Map([...stores, ...sasl.clientProperties]),
  };
}

/** Maps each listener that this node has or connects to to its security protocol. */
function listenerProtocols(configured: Properties): Map<string, string> {
  const pairs = listOf(configured.get('listener.security.protocol.map')).map((pair) => pair.toUpperCase().split(':'));
  const names = listOf(`${configured.get('listeners') ?? ''},${configured.get('controller.listener.names')}`);
  return new Map(
    names
      .map((listener) => listener.split(':')[0]!.toUpperCase())
      .map((name) => [name, pairs.find(([mapped]) => mapped === name)?.[1] ?? name]),
  );
}

function tlsStores(env: Environment, files: ContainerFiles, find: FindFile): [string, string][] {
  const type = (env['KAFKA_TLS_TYPE'] || 'JKS').toUpperCase();
  const pathOf = (name: string): string => {
    const path = find(`certs/${name}`);
    if (path === undefined)
      throw new StateError(`a TLS listener needs ${name}; mount it in /bitnami/kafka/config/certs`);
    return path;
  };
  const trustStore = env['KAFKA_TLS_TRUSTSTORE_FILE'] || pathOf(`kafka.truststore.${type.toLowerCase()}`);
  const password = env['KAFKA_CERTIFICATE_PASSWORD'];

  const keyStore =
    type === 'PEM'
      ? {
          'ssl.keystore.key': files.read(pathOf('kafka.keystore.key')),
          'ssl.keystore.certificate.chain': files.read(pathOf('kafka.keystore.pem')),
        }
      : {
          'ssl.keystore.location': pathOf('kafka.keystore.jks'),
          ...(password && { 'ssl.keystore.password': password, 'ssl.truststore.password': password }),
        };
  return Object.entries({
    'ssl.keystore.type': type,
    'ssl.truststore.type': type,
    'ssl.truststore.location': trustStore,
    ...keyStore,
    ...(password && { 'ssl.key.password': password }),
  });
}

/** Unlike Kafka, that image requires client certificates by default. Kafka applies that only to the protocol SSL. */
function* clientAuthentication(protocols: Properties, env: Environment): Generator<[string, string]> {
  const hasSsl = [...protocols.values()].includes('SSL');
  const general = env['KAFKA_TLS_CLIENT_AUTH'] || (hasSsl ? 'required' : '');
  if (general !== '') yield ['ssl.client.auth', general];

  for (const listener of protocols.keys()) {
    const own = env[`KAFKA_TLS_${listener}_CLIENT_AUTH`];
    if (own) yield [`listener.name.${listener.toLowerCase()}.ssl.client.auth`, own];
  }
}

function clientUsers(env: Environment): User[] {
  const names = listOf(env['KAFKA_CLIENT_USERS'] || 'user');
  const passwords = listOf(env['KAFKA_CLIENT_PASSWORDS'] || DEFAULT_PASSWORD);
  if (names.length !== passwords.length)
    throw new StateError('KAFKA_CLIENT_PASSWORDS must have one password for each user in KAFKA_CLIENT_USERS');
  return names.map((name, index) => [name, passwords[index]!]);
}

/**
 * Returns a JAAS configuration. `own` is the identity for outgoing connections; PLAIN also lists the accepted users.
 */
function formatJaas(mechanism: string, own: User | undefined, accepted: readonly User[]): string {
  const options = new Map(mechanism === 'PLAIN' ? accepted.map(([name, password]) => [`user_${name}`, password]) : []);
  if (own !== undefined) options.set('username', own[0]).set('password', own[1]);
  const module = mechanism === 'PLAIN' ? 'plain.PlainLoginModule' : 'scram.ScramLoginModule';
  const pairs = [...options].map(([name, value]) => ` ${JSON.stringify(name)}=${JSON.stringify(value)}`);
  return `org.apache.kafka.common.security.${module} required${pairs.join('')};`;
}

function saslSetup(
  configured: Properties,
  protocols: Properties,
  env: Environment,
  hasJaasFile: boolean,
): SecuritySetup {
  const properties = new Map<string, string>();
  const clientProperties = new Map<string, string>();
  const listeners = [...protocols].filter(([, protocol]) => protocol.startsWith('SASL'));
  if (listeners.length === 0) return { properties, clientProperties, scramCredentials: [], warnings: [] };

  const enabled = configured.get('sasl.enabled.mechanisms') ?? DEFAULT_MECHANISMS;
  const mechanisms = listOf(enabled).filter((mechanism) => /^(PLAIN|SCRAM-)/.test(mechanism));
  properties.set('sasl.enabled.mechanisms', enabled);

  const clients = clientUsers(env);
  const userOf = (role: string, name: string): User => [
    env[`KAFKA_${role}_USER`] || name,
    env[`KAFKA_${role}_PASSWORD`] || DEFAULT_PASSWORD,
  ];
  const controllerListeners = listOf(configured.get('controller.listener.names')?.toUpperCase());
  const interBroker = configured.get('inter.broker.listener.name') ?? configured.get('security.inter.broker.protocol');
  const scramCredentials = new Set<string>();
  const withDefaultPassword = new Set<string>();

  for (const [listener, protocol] of listeners) {
    const prefix = `listener.name.${listener.toLowerCase()}.`;
    let own: User | undefined;
    let accepted: User[] = clients;
    let ownMechanisms: string[] = mechanisms;
    if (controllerListeners.includes(listener)) {
      own = userOf('CONTROLLER', 'controller_user');
      accepted = [own];
      ownMechanisms = [configured.get('sasl.mechanism.controller.protocol') ?? 'PLAIN'];
      properties.set('sasl.mechanism.controller.protocol', ownMechanisms[0]!);
      properties.set(`${prefix}sasl.enabled.mechanisms`, ownMechanisms[0]!);
    } else if (listener === interBroker?.toUpperCase()) {
      own = userOf('INTER_BROKER', 'user');
      accepted = [...clients, own];
    }

    for (const mechanism of ownMechanisms) {
      const name = `${prefix}${mechanism.toLowerCase()}.sasl.jaas.config`;
      if (!hasJaasFile) properties.set(name, formatJaas(mechanism, own, accepted));
      if (mechanism === 'PLAIN' && (hasJaasFile || configured.has(name))) continue;
      for (const [user, password] of accepted) {
        if (mechanism !== 'PLAIN') scramCredentials.add(`${mechanism}=[name=${user},password="${password}"]`);
        if (password === DEFAULT_PASSWORD) withDefaultPassword.add(user);
      }
    }

    const mechanism = env['KAFKA_CLIENT_SASL_MECHANISM'] || mechanisms.toSorted().at(-1);
    if (listener === (env['KAFKA_CLIENT_LISTENER_NAME'] || 'CLIENT') && mechanism !== undefined)
      clientProperties
        .set('security.protocol', protocol)
        .set('sasl.mechanism', mechanism)
        .set('sasl.jaas.config', formatJaas(mechanism, clients[0], []));
  }

  const warnings = [...withDefaultPassword].map(
    (user) => `the SASL user ${user} has the well-known default password of Bitnami's image; set another one`,
  );
  return { properties, clientProperties, scramCredentials: [...scramCredentials], warnings };
}
