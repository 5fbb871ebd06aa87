/**
 * Keeps a distributed worker in its group, which may also have JVM workers. Source: WorkerCoordinator,
 * DistributedHerder.
 */
import { type Clock, type Logger, StateError, type Timer } from '@skarab/base';
import type { Kafka } from '@skarab/client';
import { GroupWorker, type WorkerRole } from '@skarab/service';
import { assign, type Plan } from '../core/assignor.ts';
import { type Job, keyOf } from '../core/job.ts';
import {
  type Assignment,
  decodeAssignment,
  decodeMetadata,
  EAGER,
  encodeAssignment,
  encodeMetadata,
  PROTOCOL_NAMES,
  SESSIONED,
} from '../core/worker-protocol.ts';
import type { WorkerStores } from '../store/worker-stores.ts';
import type { WorkerSettings } from '../worker-settings.ts';
import type { Membership } from './membership.ts';

export interface GroupDependencies {
  readonly kafka: Kafka;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly settings: WorkerSettings;
  readonly stores: WorkerStores;
  /** The URL by which the other workers reach this one. */
  readonly url: string;
  /** Starts and stops jobs to match the assignment, and resolves when the revoked ones have stopped. */
  settle(): Promise<void>;
  /** Called when an assignment is in effect. */
  onRebalanced(): void;
}

export class WorkerGroup implements Membership {
  generation = -1;
  offset = -1;
  readonly #dependencies: GroupDependencies;
  readonly #worker: GroupWorker;
  #jobs: readonly Job[] = [];
  #assignment: Assignment | undefined;
  /** The last assignment plan that this worker computed as leader, with its generation. */
  #led: { readonly plan: Plan; readonly generation: number } | undefined;
  /**
   * The assignment plan of the current generation. It is set once the rebalance has completed, and only if this worker
   * is the leader.
   */
  #plan: Plan | undefined;
  #delay: Timer | undefined;
  #watch: Timer | undefined;
  /** Whether the last JoinGroup request listed jobs that this worker has stopped since. */
  #isClaimStale = false;
  #isClosed = false;

  constructor(dependencies: GroupDependencies) {
    const { kafka, logger, settings } = dependencies;
    const { groupId, sessionTimeoutMs, heartbeatIntervalMs, rebalanceTimeoutMs } = settings;
    this.#dependencies = dependencies;
    this.#worker = new GroupWorker(
      { kafka, logger, groupId, protocolType: 'connect', sessionTimeoutMs, heartbeatIntervalMs, rebalanceTimeoutMs },
      {
        protocols: () => this.#protocols(),
        assign: (members) => this.#assign(members),
        onAssigned: (bytes) => this.#onAssigned(bytes),
        onHeartbeat: async () => {},
        onRevoked: () => this.#beforeJoin(),
      },
    );
    this.#watchCoordinator();
  }

  get isLeader(): boolean {
    return this.#assignment !== undefined && this.#assignment.leader === this.#worker.identity.memberId;
  }

  get leaderUrl(): string | undefined {
    const url = this.#assignment?.leaderUrl;
    return url === this.#dependencies.url && !this.isLeader ? undefined : url;
  }

  get isSessioned(): boolean {
    return this.#assignment?.version === SESSIONED;
  }

  get hasLostCoordinator(): boolean {
    const { sessionTimeoutMs, rebalanceTimeoutMs } = this.#dependencies.settings;
    const { phase, lastHeartbeatMs } = this.#worker.contact;
    const limitMs = sessionTimeoutMs + (phase === 'joining' ? rebalanceTimeoutMs : 0);
    return this.#worker.clock.monotonicMs() - (lastHeartbeatMs ?? 0) > limitMs;
  }

  jobs(): readonly Job[] {
    return this.#jobs;
  }

  ownerUrl(job: Job): string | undefined {
    return this.#plan?.owners.get(keyOf(job));
  }

  onConfigChanged(): void {
    if (this.#assignment !== undefined && this.#dependencies.stores.config.jobsOffset > this.#assignment.offset)
      this.#worker.rejoin();
  }

  heartbeatNow(): void {
    this.#worker.heartbeatNow();
  }

  /** Leaves the group. Jobs are stopped first, because their next owners start them as soon as this worker has left. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#delay?.cancel();
    this.#watch?.cancel();
    this.#jobs = [];
    await this.#worker.close();
  }

  #protocols(): ReturnType<WorkerRole['protocols']> {
    const { settings, url, stores } = this.#dependencies;
    const newest = ['eager', 'compatible', 'sessioned'].indexOf(settings.protocol);
    const assignment = this.#assignment && { ...this.#assignment, jobs: this.#jobs, revoked: [] };
    this.#isClaimStale = false;
    const offered = PROTOCOL_NAMES.slice(0, newest + 1).map((name, version) => {
      return { name, metadata: encodeMetadata({ version, url, offset: stores.config.offset, assignment }) };
    });
    return offered.reverse();
  }

  async #assign(joined: Parameters<WorkerRole['assign']>[0]): ReturnType<WorkerRole['assign']> {
    const { stores, settings, clock, url: leaderUrl } = this.#dependencies;
    const { memberId: leader, generationId: generation } = this.#worker.identity;
    const workers = joined.map(({ memberId, metadata }) => ({ id: memberId, ...decodeMetadata(metadata) }));
    const { version } = workers[0]!;
    const seen = Math.max(...workers.map(({ offset }) => offset));
    const isMismatch = !(await stores.reachesConfig(seen));
    const offset = Math.max(seen, stores.config.offset);
    const common = { version, isMismatch, leader, leaderUrl, offset, jobs: [], revoked: [], delayMs: 0 };
    if (isMismatch) return workers.map(({ id }) => ({ memberId: id, assignment: encodeAssignment(common) }));

    const nowMs = clock.monotonicMs();
    const plan = assign({
      members: workers.map(({ id, url, assignment }) => ({ id, url, jobs: assignment?.jobs ?? [] })),
      configured: stores.config.jobs(),
      previous: version === EAGER ? undefined : this.#plan,
      maxDelayMs: settings.rebalanceDelayMs,
      nowMs,
    });
    this.#led = { plan, generation };

    const delayMs = Math.ceil((plan.waitsUntilMs ?? nowMs) - nowMs);
    return plan.assignments.map(({ member, added, revoked }) => {
      return { memberId: member.id, assignment: encodeAssignment({ ...common, jobs: added, revoked, delayMs }) };
    });
  }

  async #onAssigned(bytes: Uint8Array): Promise<void> {
    const { stores, clock, logger } = this.#dependencies;
    const assignment = decodeAssignment(bytes);
    const { version, jobs, revoked, delayMs, offset, isMismatch } = assignment;
    if (this.#isClosed) return;

    this.#assignment = assignment;
    this.generation = this.#worker.identity.generationId;
    this.#plan = this.#led?.generation === this.generation ? this.#led.plan : undefined;
    const changed = new Set([...jobs, ...revoked].map(keyOf));
    const kept = version === EAGER ? [] : this.#jobs.filter((job) => !changed.has(keyOf(job)));
    this.#jobs = [...kept, ...jobs];
    this.#delay?.cancel();
    if (delayMs > 0) this.#delay = clock.after(delayMs, () => this.#worker.rejoin());

    const counts = { jobs: this.#jobs.length, revoked: revoked.length, delayMs };
    logger.info(
      { generation: this.generation, leader: assignment.leaderUrl, ...counts },
      'Joined the group of workers',
    );
    if (!(await stores.reachesConfig(offset)))
      throw new StateError(`cannot read the config topic up to offset ${offset}`);
    if (isMismatch) throw new StateError('the leader has not read as much of the config topic as another worker');
    this.offset = offset;
    this.#dependencies.onRebalanced();

    // Rejoin in two cases:
    // - Jobs were revoked. Other workers get these jobs only in the next rebalance.
    // - Our JoinGroup listed jobs that we have since stopped. The leader does not reassign jobs that a worker reports
    //   as its own.
    if (revoked.length > 0 || this.#isClaimStale) this.#worker.rejoin();
    else this.onConfigChanged();
  }

  async #beforeJoin(): Promise<void> {
    if (this.#assignment?.version === EAGER) this.#jobs = [];
    await this.#dependencies.settle();
  }

  /**
   * Checks periodically that the coordinator is reachable. If it is not, the worker stops its jobs, because the group
   * may have reassigned them.
   */
  #watchCoordinator(): void {
    const { clock, settings, logger } = this.#dependencies;
    if (this.#jobs.length > 0 && this.hasLostCoordinator) {
      logger.warn(
        { group: settings.groupId },
        'stopping all connectors and tasks, because the group cannot be reached',
      );
      this.#jobs = [];
      this.#isClaimStale = true;
      void this.#dependencies.settle();
      this.#worker.rejoin();
    }
    this.#watch = clock.after(settings.heartbeatIntervalMs, () => this.#watchCoordinator());
  }
}
