/** Renders the `server.properties` of a Kafka node. */
import type { StringMap } from '../../objects.ts';
import { isBroker, isController, type NodeState } from '../cluster-state.ts';
import {
  CONTROLLER_LISTENER,
  CONTROLLER_PORT,
  listenerName,
  logDirOf,
  REPLICATION_LISTENER,
  REPLICATION_PORT,
} from '../names.ts';
import type { ClusterView } from '../observed.ts';
import type { Listener } from '../resources.ts';
import { usesSasl } from '../spec/authentication.ts';
import { addressText, advertisedAddress } from './addresses.ts';

/** Where the node's Secret is mounted. A node reads these files again when they change. */
export const CERTIFICATES_PATH = '/opt/kafka/certificates';
export const NODE_KEY_FILE = 'node.pem';
export const listenerKeyFile = (name: string): string => `listener-${name}.pem`;

const protocolOf = (listener: Listener): string =>
  `${usesSasl(listener) ? 'SASL_' : ''}${listener.tls ? 'SSL' : 'PLAINTEXT'}`;

function tlsConfig(listener: string, keyFile: string, trustFile: string | undefined): StringMap {
  const prefix = `listener.name.${listener.toLowerCase()}.ssl`;
  const store = (name: string, file: string) => ({
    [`${prefix}.${name}.type`]: 'PEM',
    [`${prefix}.${name}.location`]: `${CERTIFICATES_PATH}/${file}`,
  });
  if (trustFile === undefined) return store('keystore', keyFile);
  return { ...store('keystore', keyFile), ...store('truststore', trustFile), [`${prefix}.client.auth`]: 'required' };
}

/**
 * Returns the node's static configuration. Any change to it needs a restart. Returns undefined until Kubernetes has
 * assigned all listener addresses.
 */
export function nodeConfig(view: ClusterView, node: NodeState): StringMap | undefined {
  const { names, kafka, configuration } = view.spec;
  const listeners = isBroker(node) ? kafka.listeners : [];
  const host = names.nodeHost(node);

  const endpoints = [
    ...(isController(node)
      ? [{ name: CONTROLLER_LISTENER, port: CONTROLLER_PORT, address: { host, port: CONTROLLER_PORT } }]
      : []),
    ...(isBroker(node)
      ? [{ name: REPLICATION_LISTENER, port: REPLICATION_PORT, address: { host, port: REPLICATION_PORT } }]
      : []),
    ...listeners.map((one) => ({
      name: listenerName(one),
      port: one.port,
      address: advertisedAddress(view, one, node),
    })),
  ];
  if (endpoints.some(({ address }) => address.host === undefined || address.port === undefined)) return undefined;

  const internal = isBroker(node) ? [CONTROLLER_LISTENER, REPLICATION_LISTENER] : [CONTROLLER_LISTENER];
  const protocols = [
    ...internal.map((name) => `${name}:SSL`),
    ...listeners.map((one) => `${listenerName(one)}:${protocolOf(one)}`),
  ];

  const secured = listeners
    .filter(({ tls }) => tls)
    .map((one) => {
      const keyFile = one.configuration?.brokerCertChainAndKey ? listenerKeyFile(one.name) : NODE_KEY_FILE;
      return tlsConfig(listenerName(one), keyFile, one.authentication?.type === 'tls' ? 'clients-ca.crt' : undefined);
    });

  const own = {
    'node.id': String(node.id),
    'process.roles': node.roles.join(),
    'controller.listener.names': CONTROLLER_LISTENER,
    listeners: endpoints.map(({ name, port }) => `${name}://:${port}`).join(),
    'advertised.listeners': endpoints
      .map(
        ({ name, address }) =>
          `${name}://${address.host!.startsWith('$') ? `${address.host}:${address.port}` : addressText(address)}`,
      )
      .join(),
    'listener.security.protocol.map': protocols.join(),
    'log.dirs': node.volumes.map(({ name }) => logDirOf(name, node.id)).join(),
    'metadata.log.dir': logDirOf(node.metadataVolume, node.id),
  };

  const shared = Object.entries(configuration.fixed).filter(
    ([name]) => isBroker(node) || !name.startsWith('listener.'),
  );
  const stores = internal.map((name) => tlsConfig(name, NODE_KEY_FILE, 'cluster-ca.crt'));
  return Object.assign(Object.fromEntries(shared), isBroker(node) && brokerConfig(view), ...stores, ...secured, own);
}

function brokerConfig({ spec }: ClusterView): StringMap {
  const { rack } = spec.kafka;
  const variable =
    rack?.type === 'environment-variable'
      ? `strimzienv:${rack.envVarName}`
      : 'strimzifile:/opt/kafka/init/placement:rack';
  return {
    ...spec.configuration.brokerOnly,
    'inter.broker.listener.name': REPLICATION_LISTENER,
    ...(rack !== undefined && { 'broker.rack': `\${${variable}}` }),
  };
}

/**
 * Returns the configuration by which a node finds the quorum. A change needs no restart, because a running node learns
 * about new voters from the metadata log.
 */
export function quorumConfig({ spec, clusterState }: ClusterView): StringMap {
  if (clusterState.voters !== undefined) return { 'controller.quorum.voters': clusterState.voters };
  const controllers = clusterState.nodes
    .filter(isController)
    .map((node) => `${spec.names.nodeHost(node)}:${CONTROLLER_PORT}`);
  return { 'controller.quorum.bootstrap.servers': controllers.join() };
}
