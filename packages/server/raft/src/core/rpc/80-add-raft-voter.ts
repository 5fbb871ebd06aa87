/**
 * AddRaftVoter: the leader requests the new voter's supported versions, then writes the voter set that includes the new
 * voter.
 *
 * A replica that isn't caught up is rejected, because it would delay commits. With auto-join, a controller sends the
 * request to add itself.
 * Source: KafkaRaftClient (handleAddVoterRequest, handleAddVoterResponse), internals.AddVoterHandler; KIP-853,
 * KIP-1186.
 */
import { KAFKA_VERSION, ZERO_UUID } from '@skarab/base';
import {
  type AddRaftVoterRequest,
  ApiKey,
  type ApiVersionsResponse,
  ErrorCode,
  errorName,
  newAddRaftVoterRequest,
  newAddRaftVoterResponse,
  newApiVersionsRequest,
} from '@skarab/protocol';
import { addressOf } from '../endpoints.ts';
import type { PendingAddition } from '../pending-voter-change.ts';
import type { Quorum } from '../quorum.ts';
import type { NodeAddress, RaftRequest, RaftResponse } from '../raft-messages.ts';
import { replicaKey } from '../replica-key.ts';
import type { LeaderRole } from '../roles/leader.ts';
import {
  completeVoterChange,
  respondToVoterChange,
  voterChangeRejection,
  voterChangeResponse,
  writeVoters,
} from '../voter-change.ts';
import type { Outcome } from './current-leader.ts';
import { describeEndpoints, describeReplica } from './kafka-messages.ts';

const KRAFT_VERSION = 'kraft.version';

/** Handles a request. Returns null if it has started to add the voter, in which case the response follows later. */
export function handleAddRaftVoterRequest(
  quorum: Quorum,
  request: AddRaftVoterRequest,
  token: number,
): RaftResponse | null {
  const reject = (errorCode: ErrorCode, message: string) => voterChangeResponse('add', errorCode, message);
  const { clusterId, listener } = quorum.options;
  if (!quorum.isClusterId(request.clusterId)) {
    const message = `The given id "${request.clusterId}" doesn't match the cluster id "${clusterId}"`;
    return reject(ErrorCode.INCONSISTENT_CLUSTER_ID, message);
  }

  const error = quorum.leaderRequestError(quorum.epoch);
  const { role, history, connections, nowMs } = quorum;
  if (error !== ErrorCode.NONE || role.kind !== 'leader') {
    // Kafka sends no message with this error.
    const message = newAddRaftVoterResponse({ errorCode: error, errorMessage: null });
    return { apiKey: ApiKey.ADD_RAFT_VOTER, message };
  }

  const voterKey = replicaKey(request.voterId, request.voterDirectoryId);
  if (voterKey.id < 0 || voterKey.directoryId === null) {
    return reject(ErrorCode.INVALID_REQUEST, "Add voter request didn't include a valid voter");
  }

  const endpoints = request.listeners.map(({ name, host, port }) => ({ name, host, port }));
  const address = addressOf(voterKey.id, endpoints, listener);
  if (address === null) {
    const message =
      `Add voter request didn't include the endpoint (${describeEndpoints(endpoints)}) ` +
      `for the default listener ListenerName(${listener})`;
    return reject(ErrorCode.INVALID_REQUEST, message);
  }

  const rejection = voterChangeRejection(quorum, role, 'adding');
  if (rejection !== null) return reject(rejection.errorCode, rejection.message);

  const { voters } = history;
  if (voters.get(voterKey.id) !== undefined) {
    const known = [...voters].map(({ key }) => describeReplica(key)).join(', ');
    const message = `The voter id for ${describeReplica(voterKey)} is already part of the set of voters [${known}].`;
    return reject(ErrorCode.DUPLICATE_VOTER, message);
  }

  if (connections.readyAtMs(address, nowMs) > nowMs) {
    const message = `New voter ${describeReplica(voterKey)} is not ready to receive requests`;
    return reject(ErrorCode.REQUEST_TIMED_OUT, message);
  }

  quorum.send(address, { apiKey: ApiKey.API_VERSIONS, message: newApiVersionsRequest(CLIENT) });
  role.pendingChange = {
    kind: 'add',
    token,
    voterKey,
    endpoints,
    ackWhenCommitted: request.ackWhenCommitted,
    deadlineMs: nowMs + quorum.options.config.requestTimeoutMs,
    isWritten: false,
    lastOffset: null,
  };
  return null;
}

/** Handles the new voter's ApiVersions response, which is the next step of adding that voter. */
export function handleApiVersionsResponse(quorum: Quorum, response: ApiVersionsResponse, source: NodeAddress): Outcome {
  const { role } = quorum;
  if (role.kind !== 'leader') return 'retry';
  const { pendingChange } = role;
  if (pendingChange?.kind !== 'add' || pendingChange.isWritten || pendingChange.voterKey.id !== source.nodeId) {
    return 'retry';
  }
  if (response.errorCode !== ErrorCode.NONE) {
    const message = `Aborted add voter operation for since API_VERSIONS returned an error ${errorName(response.errorCode)}`;
    completeVoterChange(quorum, role, ErrorCode.REQUEST_TIMED_OUT, message);
    return 'backOff';
  }
  addVoter(quorum, role, pendingChange, response);
  return 'retry';
}

function addVoter(
  quorum: Quorum,
  role: LeaderRole,
  change: PendingAddition,
  { supportedFeatures }: ApiVersionsResponse,
): void {
  const { history, nowMs } = quorum;
  const { voterKey: key, endpoints } = change;
  const feature = supportedFeatures.find(({ name }) => name === KRAFT_VERSION);
  const range = { min: feature?.minVersion ?? 0, max: feature?.maxVersion ?? 0 };

  const { kraftVersion } = history;
  if (feature === undefined || range.min > kraftVersion || range.max < kraftVersion) {
    const text = `(min: ${range.min}, max: ${range.max}${feature === undefined ? ')' : ''}`;
    const message =
      `Aborted add voter operation for ${describeReplica(key)} since the ${KRAFT_VERSION} range ${text} doesn't ` +
      `support the finalized version ${kraftVersion}`;
    completeVoterChange(quorum, role, ErrorCode.INVALID_REQUEST, message);
    return;
  }

  if (!role.isCaughtUp(key, nowMs)) {
    const message = `Aborted add voter operation for ${describeReplica(key)} since it is lagging behind`;
    completeVoterChange(quorum, role, ErrorCode.REQUEST_TIMED_OUT, message);
    return;
  }

  writeVoters(quorum, change, history.voters.with({ key, endpoints, kraftVersions: range }));
  if (!change.ackWhenCommitted) respondToVoterChange(quorum, change, ErrorCode.NONE, null);
}

/** Builds the request to add this replica to the voters. */
export function buildAddRaftVoterRequest({ local, options }: Quorum): RaftRequest {
  const message = newAddRaftVoterRequest({
    clusterId: options.clusterId,
    timeoutMs: options.config.requestTimeoutMs,
    voterId: local.key.id,
    voterDirectoryId: local.key.directoryId ?? ZERO_UUID,
    listeners: local.endpoints.map(({ name, host, port }) => ({ name, host, port })),
    ackWhenCommitted: false,
  });
  return { apiKey: ApiKey.ADD_RAFT_VOTER, message };
}

const CLIENT = { clientSoftwareName: 'skarab', clientSoftwareVersion: KAFKA_VERSION };
