/**
 * Compares this machine's clock with the active controller's clock. A DescribeQuorum response contains the time at
 * which the quorum leader created it. Kafka's protocol reveals no other clock, unless a record is written.
 */

import { systemClock, TransportError } from '@skarab/base';
import type { ClientConnection } from '@skarab/connections';
import {
  type DescribeQuorumResponse,
  describeQuorumApi,
  ErrorCode,
  errorName,
  newDescribeQuorumRequest,
  newDescribeQuorumRequestPartitionData,
  newDescribeQuorumRequestTopicData,
} from '@skarab/protocol';
import { type Finding, failed, ok, warning } from './finding.ts';
import { quorumFindings } from './quorum-check.ts';

const METADATA_TOPIC = '__cluster_metadata';
const MAX_DIFFERENCE_MS = 5_000;

/** Checks the clock and the voters of the quorum, using one DescribeQuorum response for both checks. */
export async function checkClockAndQuorum(connection: ClientConnection): Promise<Finding[]> {
  const partitions = [newDescribeQuorumRequestPartitionData()];
  const topics = [newDescribeQuorumRequestTopicData({ topicName: METADATA_TOPIC, partitions })];
  const sentMs = systemClock.nowMs();
  const response = await connection
    .send(describeQuorumApi, newDescribeQuorumRequest({ topics }))
    .catch((error: unknown) => {
      if (!(error instanceof TransportError)) throw error;
      return error;
    });
  // The broker has responded to other requests, and this is the only one that it forwards to the controller.
  if (response instanceof TransportError) return [noController(response.message)];
  if (response.errorCode === ErrorCode.REQUEST_TIMED_OUT) return [noController(errorName(response.errorCode))];
  return [clockFinding(response, sentMs, systemClock.nowMs()), ...quorumFindings(response)];
}

function noController(reason: string): Finding {
  const advice =
    'Start a majority of the controllers, and check that this broker can reach them. Until then no leader is elected, and what this broker says about the others may be stale.';
  return failed('Quorum', `no active controller responds (${reason})`, advice);
}

/**
 * Compares this machine's clock with the time in the response. The controller read its clock at some point between
 * `sentMs` and `receivedMs`.
 */
export function clockFinding(response: DescribeQuorumResponse, sentMs: number, receivedMs: number): Finding {
  const partition = response.topics[0]?.partitions[0];
  const errorCode = response.errorCode || (partition?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR);
  if (errorCode !== ErrorCode.NONE) {
    const advice = 'This user needs DESCRIBE on the cluster. Compare the clocks of the machines in another way.';
    return warning('Clock', `cannot be compared (${errorName(errorCode)})`, advice);
  }
  const leader = partition?.currentVoters.find(({ replicaId }) => replicaId === partition.leaderId);
  const controllerMs = Number(leader?.lastCaughtUpTimestamp ?? -1);
  // Kafka 3.2 and earlier don't report the time.
  if (controllerMs <= 0) return ok('Clock', 'this version of Kafka does not tell its time');
  const aheadMs = Math.max(sentMs - controllerMs, 0) - Math.max(controllerMs - receivedMs, 0);
  if (Math.abs(aheadMs) <= MAX_DIFFERENCE_MS) return ok('Clock', 'agrees with that of the active controller');
  const seconds = Math.round(Math.abs(aheadMs) / 1000);
  const advice =
    'Producers set the time of records: retention, searches by time, tokens and certificates go wrong, and brokers may reject records. Synchronize the ' +
    'clocks of all machines, for example with chrony.';
  return warning('Clock', `${seconds} s ${aheadMs > 0 ? 'ahead of' : 'behind'} that of the active controller`, advice);
}
