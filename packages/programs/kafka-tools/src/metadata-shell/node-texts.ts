/** Formats registrations and credentials exactly as `toString` of Kafka's classes does. This file does no I/O. */
import type {
  BrokerRegistration,
  ControllerRegistration,
  DelegationToken,
  PartitionRegistration,
  ScramCredential,
  StandardAcl,
} from '@skarab/metadata';
import { aclNames } from '@skarab/security';

const SECURITY_PROTOCOLS = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL'];
const RECOVERY_STATES = ['RECOVERED', 'RECOVERING'];

const fields = (values: Readonly<Record<string, unknown>>): string =>
  Object.entries(values)
    .map(([name, value]) => `${name}=${Array.isArray(value) ? `[${value.join(', ')}]` : value}`)
    .join(', ');

const sorted = <Value>(map: ReadonlyMap<string, Value>): [string, Value][] =>
  [...map].sort(([a], [b]) => (a < b ? -1 : 1));

const listenersOf = ({ listeners }: ControllerRegistration | BrokerRegistration): string[] =>
  sorted(listeners).map(
    ([name, { securityProtocol, host, port }]) =>
      `Endpoint(listenerName='${name}', securityProtocol=${SECURITY_PROTOCOLS[securityProtocol]}, host='${host}', port=${port})`,
  );

function featuresOf({ supportedFeatures }: ControllerRegistration | BrokerRegistration): string {
  const ranges = sorted(supportedFeatures).map(
    ([name, { min, max }]) => `${name}: ${min === max ? min : max === 32_767 ? `${min}+` : `${min}-${max}`}`,
  );
  return `{${ranges.join(', ')}}`;
}

export function brokerText(broker: BrokerRegistration): string {
  const { id, epoch, incarnationId, rack, fenced, inControlledShutdown, directories, cordonedDirectories } = broker;
  const text = fields({
    id,
    epoch,
    incarnationId,
    listeners: listenersOf(broker),
    supportedFeatures: featuresOf(broker),
    rack: rack === null ? 'Optional.empty' : `Optional[${rack}]`,
    fenced,
    inControlledShutdown,
    isMigratingZkBroker: false,
    directories,
    cordonedDirectories,
  });
  return `BrokerRegistration(${text})`;
}

export function controllerText(controller: ControllerRegistration): string {
  const { id, incarnationId, zkMigrationReady } = controller;
  const listeners = listenersOf(controller);
  const supportedFeatures = featuresOf(controller);
  return `ControllerRegistration(${fields({ id, incarnationId, zkMigrationReady, listeners, supportedFeatures })})`;
}

export function partitionText(partition: PartitionRegistration): string {
  const { leaderRecoveryState, leaderEpoch, partitionEpoch, ...others } = partition;
  const { replicas, directories, isr, removingReplicas, addingReplicas, elr, lastKnownElr, leader } = others;
  const text = fields({
    replicas,
    directories,
    isr,
    removingReplicas,
    addingReplicas,
    elr,
    lastKnownElr,
    leader,
    leaderRecoveryState: RECOVERY_STATES[leaderRecoveryState],
    leaderEpoch,
    partitionEpoch,
  });
  return `PartitionRegistration(${text})`;
}

export function aclText(acl: StandardAcl): string {
  const text = fields({
    resourceType: aclNames.RESOURCE_TYPES[acl.resourceType],
    resourceName: acl.resourceName,
    patternType: aclNames.PATTERN_TYPES[acl.patternType],
    principal: acl.principal,
    host: acl.host,
    operation: aclNames.OPERATIONS[acl.operation],
    permissionType: aclNames.PERMISSION_TYPES[acl.permissionType],
  });
  return `StandardAcl[${text}]`;
}

export function scramText({ salt, storedKey, serverKey, iterations }: ScramCredential): string {
  const text = fields({ salt: salt.toHex(), storedKey: storedKey.toHex(), serverKey: serverKey.toHex(), iterations });
  return `ScramCredentialData(${text})`;
}

/** Formats a delegation token. The parentheses are unbalanced, as in JVM Kafka's output. */
export function tokenText(token: DelegationToken): string {
  const { tokenId, owner, requester, renewers, issueTimestampMs, maxTimestampMs, expirationTimestampMs } = token;
  const times = `issueTimestamp=${issueTimestampMs}, maxTimestamp=${maxTimestampMs}), expiryTimestamp=${expirationTimestampMs}`;
  return `DelegationTokenDatatokenId=${tokenId}(owner=${owner}(tokenRequester=${requester}(renewers=${renewers.join(' ')}, ${times}`;
}
