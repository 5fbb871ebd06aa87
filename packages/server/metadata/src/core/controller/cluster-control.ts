/**
 * Decides on the registration of brokers and controllers.
 *
 * Source: org.apache.kafka.controller.ClusterControlManager; KIP-631, KIP-858, KIP-919, KIP-966, KIP-1312.
 */
import type { Uuid } from '@skarab/base';
import {
  type BrokerRegistrationRequest,
  type BrokerRegistrationResponse,
  type ControllerRegistrationRequest,
  type ControllerRegistrationResponse,
  ErrorCode,
  newBrokerRegistrationResponse,
  newControllerRegistrationResponse,
  newRegisterBrokerRecord,
  newRegisterControllerRecord,
  newUnregisterControllerRecord,
  newUnregisterControllerResponse,
  type UnregisterControllerRequest,
  type UnregisterControllerResponse,
} from '@skarab/protocol';
import { isReservedDirectory, MIGRATING_DIRECTORY, UNASSIGNED_DIRECTORY } from '../directory-id.ts';
import {
  isControllerRegistrationSupported,
  isControllerUnregistrationSupported,
  isDirectoryAssignmentSupported,
  METADATA_VERSION_FEATURE,
  registerBrokerRecordVersion,
} from '../feature/metadata-version.ts';
import { rangeContains } from '../feature/version-range.ts';
import { isActiveBroker } from '../image/cluster-image.ts';
import { toNumber } from '../int64.ts';
import { hostsOf } from '../placement/broker-hosts.ts';
import type { UsableBroker } from '../placement/striped-replica-placer.ts';
import type { MetadataRecord } from '../record/metadata-record.ts';
import {
  type BrokerRegistration,
  hasOnlineDirectory,
  hasUncordonedDirectory,
} from '../registration/broker-registration.ts';
import { endpointOf } from '../registration/endpoint.ts';
import type { ControllerState } from './controller-state.ts';
import { type Decision, decide, decideAtomically, type ErrorValue, failure, reject } from './decision.ts';

/** The first BrokerRegistration version that carries the previous broker epoch. That epoch proves a clean shutdown. */
const CLEAN_SHUTDOWN_VERSION = 3;

/**
 * Returns the records that remove a broker's previous incarnation from the leadership and the ISR of its partitions.
 */
type BrokerShutdownRecords = (brokerId: number, isCleanShutdown: boolean) => readonly MetadataRecord[];

interface RegistrationContext {
  readonly requestVersion: number;
  /** The offset of the next metadata record. It becomes the broker epoch of a new incarnation. */
  readonly nextWriteOffset: number;
  readonly nowMs: number;
  readonly finalizedLevels: ReadonlyMap<string, number>;
}

/** Decider of registrations. */
export class ClusterControl {
  readonly #state: ControllerState;
  readonly #clusterId: string;
  readonly #shutdownRecords: BrokerShutdownRecords;

  constructor(state: ControllerState, clusterId: string, shutdownRecords: BrokerShutdownRecords) {
    this.#state = state;
    this.#clusterId = clusterId;
    this.#shutdownRecords = shutdownRecords;
  }

  /** Registers a broker, or a new incarnation of it. */
  registerBroker(
    request: BrokerRegistrationRequest,
    context: RegistrationContext,
  ): Decision<BrokerRegistrationResponse> {
    const existing = this.#state.image.cluster.brokers.get(request.brokerId);
    const error =
      this.#reasonNotRegistrable(request, existing, context.nowMs) ??
      this.#reasonDirectoriesInvalid(request) ??
      reasonFeaturesUnsupported(request, context.finalizedLevels);
    if (error !== null) return { ok: false, error };

    const isSameIncarnation = existing?.incarnationId === request.incarnationId;
    const records: MetadataRecord[] = [];
    let epoch = context.nextWriteOffset;
    if (isSameIncarnation) epoch = existing.epoch;
    else {
      const hasPreviousEpoch = context.requestVersion >= CLEAN_SHUTDOWN_VERSION;
      const isCleanShutdown = hasPreviousEpoch && existing?.epoch === toNumber(request.previousBrokerEpoch);
      records.push(...this.#shutdownRecords(request.brokerId, isCleanShutdown));
      this.#state.heartbeats.remove(request.brokerId);
    }

    const record = this.#registrationRecord(request, epoch, isSameIncarnation ? existing : undefined);
    this.#state.heartbeats.register(request.brokerId, record.data.fenced);
    // Write the registration record last. The records may be split into several batches, and a controller failover may
    // lose the later ones. The broker is then still unregistered, so it registers again, and all these records are
    // written again.
    return decide([...records, record], newBrokerRegistrationResponse({ brokerEpoch: BigInt(epoch) }));
  }

  registerController(request: ControllerRegistrationRequest): Decision<ControllerRegistrationResponse> {
    if (!isControllerRegistrationSupported(this.#state.metadataVersion)) {
      return reject(
        ErrorCode.UNSUPPORTED_VERSION,
        'The current MetadataVersion is too old to support controller registrations.',
      );
    }
    const data = newRegisterControllerRecord({
      controllerId: request.controllerId,
      incarnationId: request.incarnationId,
      zkMigrationReady: false,
      ...endpointsAndFeatures(request),
    });
    return decideAtomically(
      [{ type: 'RegisterControllerRecord', version: 0, data }],
      newControllerRegistrationResponse({ errorMessage: '' }),
    );
  }

  /** Removes the registration of a controller. A controller that still runs registers again. */
  unregisterController(
    { controllerId }: UnregisterControllerRequest,
    activeId: number,
  ): Decision<UnregisterControllerResponse> {
    if (controllerId === activeId)
      return reject(ErrorCode.INVALID_REQUEST, 'Controller cannot unregister itself while it is active.');
    if (!isControllerUnregistrationSupported(this.#state.metadataVersion)) {
      return reject(
        ErrorCode.UNSUPPORTED_VERSION,
        'The current MetadataVersion is too old to support controller unregistration.',
      );
    }
    if (!this.#state.image.cluster.controllers.has(controllerId))
      return reject(
        ErrorCode.CONTROLLER_ID_NOT_REGISTERED,
        `Controller ID ${controllerId} is not currently registered.`,
      );

    const data = newUnregisterControllerRecord({ controllerId });
    return decideAtomically(
      [{ type: 'UnregisterControllerRecord', version: 0, data }],
      newUnregisterControllerResponse(),
    );
  }

  /** Returns an error unless `epoch` is the broker's current one. */
  reasonStaleEpoch(brokerId: number, epoch: bigint): ErrorValue | null {
    const broker = this.#state.image.cluster.brokers.get(brokerId);
    if (broker === undefined) {
      return failure(ErrorCode.STALE_BROKER_EPOCH, `No broker registration found for broker id ${brokerId}`);
    }
    if (BigInt(broker.epoch) === epoch) return null;
    return failure(
      ErrorCode.STALE_BROKER_EPOCH,
      `Expected broker epoch ${broker.epoch}, but got broker epoch ${epoch}`,
    );
  }

  /** Whether the broker is registered, unfenced and not in controlled shutdown. */
  isActive(brokerId: number): boolean {
    return isActiveBroker(this.#state.image.cluster, brokerId);
  }

  /** Whether the broker is registered and `directory` is available on it. */
  hasOnlineDirectory(brokerId: number, directory: Uuid): boolean {
    const broker = this.#state.image.cluster.brokers.get(brokerId);
    return broker !== undefined && hasOnlineDirectory(broker, directory);
  }

  /**
   * Returns the directory of a new replica. That is the broker's directory if it has only one. Otherwise it is the
   * unassigned directory ID, so that the broker chooses a directory.
   */
  defaultDirectory(brokerId: number): Uuid {
    if (!isDirectoryAssignmentSupported(this.#state.metadataVersion)) return MIGRATING_DIRECTORY;
    const broker = this.#state.image.cluster.brokers.get(brokerId);
    if (broker === undefined) return UNASSIGNED_DIRECTORY;
    const [only, ...more] = broker.directories;
    if (only === undefined) return MIGRATING_DIRECTORY;
    return more.length === 0 ? only : UNASSIGNED_DIRECTORY;
  }

  /** Returns the brokers that may receive replicas. */
  *usableBrokers(): Generator<UsableBroker> {
    const { brokers } = this.#state.image.cluster;
    const hosts = hostsOf(this.#state.image);
    for (const { id, fenced } of this.#state.heartbeats.usable()) {
      const broker = brokers.get(id);
      if (broker !== undefined && hasUncordonedDirectory(broker))
        yield { id, fenced, rack: broker.rack, host: hosts.get(id) };
    }
  }

  #reasonNotRegistrable(
    request: BrokerRegistrationRequest,
    existing: BrokerRegistration | undefined,
    nowMs: number,
  ): ErrorValue | null {
    if (request.clusterId !== this.#clusterId) {
      return failure(
        ErrorCode.INCONSISTENT_CLUSTER_ID,
        `Expected cluster ID ${this.#clusterId}, but got cluster ID ${request.clusterId}`,
      );
    }

    const isOther = existing !== undefined && existing.incarnationId !== request.incarnationId;
    const mayBeAlive = isOther && this.#state.heartbeats.hasValidSession(existing, nowMs);
    if (mayBeAlive && !this.#isSuccessor(request, existing)) {
      return failure(
        ErrorCode.DUPLICATE_BROKER_REGISTRATION,
        'Another broker is registered with that broker id. If the broker was recently restarted this should ' +
          "self-resolve once the heartbeat manager expires the broker's session.",
      );
    }

    if (request.isMigratingZkBroker) {
      return failure(ErrorCode.BROKER_ID_NOT_REGISTERED, 'Controller does not support registering ZK brokers.');
    }

    return null;
  }

  /**
   * Returns true if the broker's previous process must have ended. The restarted broker then need not wait for its old
   * session to expire.
   *
   * Two conditions must hold:
   * - The new process has all log directories of the previous process. A running process would still have them locked.
   * - The previous process's session is unconfirmed (see `BrokerHeartbeats.isConfirmed`).
   */
  #isSuccessor({ logDirs }: BrokerRegistrationRequest, existing: BrokerRegistration): boolean {
    const { directories } = existing;
    const hasAllDirectories = directories.length > 0 && directories.every((directory) => logDirs.includes(directory));
    return hasAllDirectories && !this.#state.heartbeats.isConfirmed(existing);
  }

  #reasonDirectoriesInvalid(request: BrokerRegistrationRequest): ErrorValue | null {
    if (!isDirectoryAssignmentSupported(this.#state.metadataVersion)) return null;
    const { logDirs } = request;
    if (logDirs.length === 0) return invalidRegistration('No directories specified in request');
    if (logDirs.some(isReservedDirectory)) return invalidRegistration('Reserved directory ID in request');
    if (new Set(logDirs).size !== logDirs.length) return invalidRegistration('Duplicate directory ID in request');
    for (const broker of this.#state.image.cluster.brokers.values()) {
      const taken = broker.id === request.brokerId ? undefined : broker.directories.find((id) => logDirs.includes(id));
      if (taken !== undefined) {
        return invalidRegistration(`Broker ${broker.id} is already registered with directory ${taken}`);
      }
    }
    return null;
  }

  #registrationRecord(request: BrokerRegistrationRequest, epoch: number, existing: BrokerRegistration | undefined) {
    const { metadataVersion } = this.#state;
    const data = newRegisterBrokerRecord({
      brokerId: request.brokerId,
      incarnationId: request.incarnationId,
      brokerEpoch: BigInt(epoch),
      rack: request.rack,
      ...endpointsAndFeatures(request),
      fenced: existing?.fenced ?? true,
      inControlledShutdown: existing?.inControlledShutdown ?? false,
      logDirs: isDirectoryAssignmentSupported(metadataVersion) ? request.logDirs : [],
    });
    return { type: 'RegisterBrokerRecord', version: registerBrokerRecordVersion(metadataVersion), data } as const;
  }
}

/** Copies the fields that registration requests and records have in common. */
function endpointsAndFeatures({
  listeners,
  features,
}: Pick<BrokerRegistrationRequest | ControllerRegistrationRequest, 'listeners' | 'features'>) {
  return {
    endPoints: listeners.map(endpointOf),
    features: features.map(({ name, minSupportedVersion, maxSupportedVersion }) => ({
      name,
      minSupportedVersion,
      maxSupportedVersion,
    })),
  };
}

/** Returns an error unless the broker supports all finalized features. */
function reasonFeaturesUnsupported(
  request: BrokerRegistrationRequest,
  finalizedLevels: ReadonlyMap<string, number>,
): ErrorValue | null {
  const supported = new Map(
    request.features.map((f) => [f.name, { min: f.minSupportedVersion, max: f.maxSupportedVersion }]),
  );
  if (!supported.has(METADATA_VERSION_FEATURE)) {
    return invalidRegistration(`Request features do not contain '${METADATA_VERSION_FEATURE}'`);
  }

  for (const name of new Set([...supported.keys(), ...finalizedLevels.keys()])) {
    const finalized = finalizedLevels.get(name) ?? 0;
    const range = supported.get(name) ?? { min: 0, max: 0 };
    if (rangeContains(range, finalized)) continue;
    return failure(
      ErrorCode.UNSUPPORTED_VERSION,
      `Unable to register because the broker does not support finalized version ${finalized} of ${name}. ` +
        `The broker wants a version between ${range.min} and ${range.max}, inclusive.`,
    );
  }

  return null;
}

function invalidRegistration(message: string): ErrorValue {
  return failure(ErrorCode.INVALID_REGISTRATION, message);
}
