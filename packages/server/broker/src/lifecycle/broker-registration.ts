/**
 * Builds the registration request of a broker: its identity, listeners, supported features and log directories.
 *
 * Source: KIP-631, KIP-858, kafka.server.BrokerLifecycleManager.
 */
import type { Uuid } from '@skarab/base';
import type { BrokerConfig } from '@skarab/config';
import type { LogManager } from '@skarab/log';
import { type RegisteredEndpoint, supportedFeatureRanges } from '@skarab/metadata';
import {
  type BrokerRegistrationRequest,
  newBrokerRegistrationRequest,
  newBrokerRegistrationRequestListener,
} from '@skarab/protocol';

interface BrokerIdentity {
  readonly config: BrokerConfig;
  readonly clusterId: string;
  /** Identifies this run of the process. It is new after every restart. */
  readonly incarnationId: Uuid;
  /** The advertised listeners. Their ports are the ones that were actually bound. */
  readonly listeners: readonly RegisteredEndpoint[];
  readonly logs: Pick<LogManager, 'directories'>;
  /**
   * True if logs have disappeared since the last shutdown. The controller must then not rely on this broker's replicas.
   */
  readonly hasLostLogs: boolean;
}

export function brokerRegistration(identity: BrokerIdentity): BrokerRegistrationRequest {
  const { config, clusterId, incarnationId, listeners, logs, hasLostLogs } = identity;
  return newBrokerRegistrationRequest({
    brokerId: config.nodeId,
    clusterId,
    incarnationId,
    listeners: listeners.map((listener) => newBrokerRegistrationRequestListener({ ...listener })),
    features: [...supportedFeatureRanges(config.get('unstable.feature.versions.enable'))].map(
      ([name, { min, max }]) => ({ name, minSupportedVersion: min, maxSupportedVersion: max }),
    ),
    rack: config.get('broker.rack'),
    logDirs: logs.directories.ids('online'),
    previousBrokerEpoch: BigInt(hasLostLogs ? -1 : (logs.directories.previousBrokerEpoch ?? -1)),
  });
}
