/**
 * Sends and receives the internal requests that only the leader can serve: storing task configurations, and zombie
 * fencing.
 */
import { Buffer } from 'node:buffer';
import { messageOf } from '@skarab/base';
import type { Properties } from '@skarab/connector';
import { ConnectError, WrongWorkerError } from '../core/connect-error.ts';
import type { Leader } from './leader.ts';
import type { WorkerDependencies } from './worker-dependencies.ts';
import { checkSignature, type LeaderPort, sign, type WorkerRequest } from './worker-request.ts';

export class LeaderRequests {
  readonly #dependencies: WorkerDependencies;
  readonly #leader: Leader;
  readonly #port: LeaderPort;

  constructor(dependencies: WorkerDependencies, leader: Leader, port: LeaderPort) {
    this.#dependencies = dependencies;
    this.#leader = leader;
    this.#port = port;
  }

  /**
   * Sends a request to the leader, or serves it locally on the leader. Resolves when this worker has read the resulting
   * config records.
   */
  async send(kind: WorkerRequest['kind'], connector: string, tasks: readonly Properties[] = []): Promise<void> {
    const { membership, stores, settings } = this.#dependencies;
    if (membership.isLeader) return this.#serve(kind, connector, tasks);
    if (membership.leaderUrl === undefined) throw new WrongWorkerError(undefined);
    const body = Buffer.from(kind === 'tasks' ? JSON.stringify(tasks) : '');
    const signature = sign(body, settings.signatureAlgorithm, stores.config.sessionKey);
    try {
      await this.#port(membership.leaderUrl, { kind, connector, body, signature });
    } catch (error) {
      membership.heartbeatNow();
      // Retry later: the request was unsigned only because the first session key has not been read yet.
      if (signature === undefined && membership.isSessioned) throw new WrongWorkerError(membership.leaderUrl);
      const status = error instanceof ConnectError ? error.status : 500;
      // Only an invalid request fails for good. Any other error may be that of a leader that is shutting down.
      throw new ConnectError(status, messageOf(error), { retriable: status !== 400 && status !== 413, cause: error });
    }
    await stores.configLog.readToEnd();
  }

  /**
   * Verifies and serves a request from another worker. `mustBeSigned` requires a signature even if the group does not
   * use the `sessioned` protocol.
   *
   * @throws ConnectError
   */
  async receive(request: WorkerRequest, mustBeSigned: boolean): Promise<void> {
    const { membership, stores, settings, hosts } = this.#dependencies;
    if (hosts.isStandalone) throw new ConnectError(403, 'A standalone worker takes no requests from other workers.');
    if (membership.isSessioned || mustBeSigned)
      checkSignature(request, settings.verificationAlgorithms, stores.config.sessionKey);
    await this.#serve(request.kind, request.connector, request.kind === 'tasks' ? parseTasks(request.body) : []);
  }

  #serve(kind: WorkerRequest['kind'], connector: string, tasks: readonly Properties[]): Promise<void> {
    const leader = this.#leader;
    return kind === 'tasks'
      ? leader.putTasks(connector, tasks)
      : leader.forConnector(connector, () => leader.fence(connector));
  }
}

function parseTasks(body: Uint8Array): Properties[] {
  try {
    const tasks: unknown = JSON.parse(Buffer.from(body).toString());
    if (Array.isArray(tasks) && tasks.every((task) => typeof task === 'object' && task !== null)) return tasks;
  } catch {}
  throw new ConnectError(400, 'The request body must be a list of configurations');
}
