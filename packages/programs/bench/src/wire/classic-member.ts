/**
 * A member of a classic group. It needs its own connection, because a JoinGroup request blocks the connection until the
 * other members have joined.
 */
import type { ClientConnection } from '@skarab/connections';
import { pause } from '@skarab/load';
import {
  ErrorCode,
  errorName,
  heartbeatApi,
  joinGroupApi,
  newHeartbeatRequest,
  newJoinGroupRequest,
  newJoinGroupRequestProtocol,
  newSyncGroupRequest,
  newSyncGroupRequestAssignment,
  syncGroupApi,
} from '@skarab/protocol';

const SESSION_TIMEOUT_MS = 45_000;
const REBALANCE_TIMEOUT_MS = 120_000;
const PROTOCOL = 'range';
/**
 * Dummy bytes that are sent as the subscription and as the assignment. They have the size of a real subscription to one
 * topic.
 */
const CONTENT = Buffer.alloc(40);

export class ClassicMember {
  readonly #client: ClientConnection;
  readonly #groupId: string;
  #memberId = '';
  generation = -1;

  constructor(client: ClientConnection, groupId: string) {
    this.#client = client;
    this.#groupId = groupId;
  }

  /**
   * Joins the group and receives an assignment. Repeats that if another rebalance starts.
   *
   * @throws Error with the error code's name.
   */
  async joinAndSync(): Promise<void> {
    for (;;) {
      const members = await this.#join();
      const assignments = members.map((memberId) => newSyncGroupRequestAssignment({ memberId, assignment: CONTENT }));
      const { errorCode } = await this.#client.send(
        syncGroupApi,
        newSyncGroupRequest({
          groupId: this.#groupId,
          generationId: this.generation,
          memberId: this.#memberId,
          protocolType: 'consumer',
          protocolName: PROTOCOL,
          assignments,
        }),
      );
      if (errorCode === ErrorCode.NONE) return;
      if (errorCode !== ErrorCode.REBALANCE_IN_PROGRESS) throw new Error(`sync: ${errorName(errorCode)}`);
    }
  }

  /**
   * Sends a heartbeat. Resolves with false if a rebalance is in progress.
   *
   * @throws Error with the error code's name.
   */
  async isStable(): Promise<boolean> {
    const { errorCode } = await this.#client.send(
      heartbeatApi,
      newHeartbeatRequest({ groupId: this.#groupId, generationId: this.generation, memberId: this.#memberId }),
    );
    if (errorCode !== ErrorCode.NONE && errorCode !== ErrorCode.REBALANCE_IN_PROGRESS)
      throw new Error(`heartbeat: ${errorName(errorCode)}`);
    return errorCode === ErrorCode.NONE;
  }

  /** Sends heartbeats until a rebalance starts, then joins again. */
  async rejoinOnRebalance(pollMs: number): Promise<void> {
    while (await this.isStable()) await pause(pollMs);
    await this.joinAndSync();
  }

  close(): void {
    this.#client.close();
  }

  /** Returns the IDs of all members if this member is the leader, and otherwise an empty array. */
  async #join(): Promise<string[]> {
    for (;;) {
      const response = await this.#client.send(
        joinGroupApi,
        newJoinGroupRequest({
          groupId: this.#groupId,
          sessionTimeoutMs: SESSION_TIMEOUT_MS,
          rebalanceTimeoutMs: REBALANCE_TIMEOUT_MS,
          memberId: this.#memberId,
          protocolType: 'consumer',
          protocols: [newJoinGroupRequestProtocol({ name: PROTOCOL, metadata: CONTENT })],
        }),
      );

      this.#memberId = response.memberId;
      if (response.errorCode === ErrorCode.MEMBER_ID_REQUIRED) continue;
      if (response.errorCode !== ErrorCode.NONE) throw new Error(`join: ${errorName(response.errorCode)}`);
      this.generation = response.generationId;
      return response.leader === this.#memberId ? response.members.map(({ memberId }) => memberId) : [];
    }
  }
}
