/**
 * The controller: deciders turn requests into records, and the responses wait until those records are committed.
 *
 * Deciders run immediately on the newest image, in the order of the requests. Their records are replayed before they
 * are committed. So a response may depend on uncommitted records of earlier requests, and waits for those records too.
 * A controller decides only while it is active, which is from `claim` until `renounce`.
 * Source: org.apache.kafka.controller.QuorumController.
 */
import { type Clock, KafkaError, type Logger, type Random, StateError } from '@skarab/base';
import { ApiError, ApiKey, ErrorCode, newAlterPartitionResponse, newNoOpRecord } from '@skarab/protocol';
import { ANONYMOUS, type Principal } from '@skarab/security';
import type { BootstrapMetadata } from '../core/bootstrap/bootstrap-metadata.ts';
import { createAcls, deleteAcls } from '../core/controller/acl-control.ts';
import { activationRecords } from '../core/controller/activation.ts';
import type { BrokerIdAndEpoch } from '../core/controller/broker-heartbeats.ts';
import { alterClientQuotas } from '../core/controller/client-quota-control.ts';
import type { ControllerState } from '../core/controller/controller-state.ts';
import type { Deciders } from '../core/controller/deciders.ts';
import { type Decision, decide, reject } from '../core/controller/decision.ts';
import type { DelegationTokenControl } from '../core/controller/delegation-token-control.ts';
import { allocateProducerIds } from '../core/controller/producer-id-control.ts';
import { listReassignments } from '../core/controller/reassignments.ts';
import type { ControllerRequestContext, RequestOrigin } from '../core/controller/request-context.ts';
import { alterScramCredentials } from '../core/controller/scram-control.ts';
import { toNumber } from '../core/int64.ts';
import { MutationQuotas, type MutationUsage } from '../core/quota/mutation-quotas.ts';
import type { MetadataRecord } from '../core/record/metadata-record.ts';
import type { ControllerApi } from './controller-api.ts';
import type { ControllerRaft } from './controller-raft.ts';
import { PendingResponses } from './pending-responses.ts';
import { type PeriodicTask, PeriodicTasks } from './periodic-tasks.ts';
import { RecordWriter } from './record-writer.ts';
import { scramKeys } from './scram-keys.ts';

/** Name of the task that fences brokers with expired sessions. */
const FENCING = 'maybeFenceStaleBroker';

/** The listener name is irrelevant for voter changes, because their responses contain no addresses. */
const NO_LISTENER = { listener: '' };

/** For each API, the first version in which the mutation quota is strict (KIP-599). */
const STRICT_VERSIONS = { createTopics: 6, deleteTopics: 5, createPartitions: 3 } as const;

/** The session timeout of brokers, and the intervals of periodic tasks. */
export interface ControllerTimes {
  /** `broker.session.timeout.ms`. */
  readonly brokerSessionTimeoutMs: number;
  /** `metadata.max.idle.interval.ms`; 0 disables idle records. */
  readonly maxIdleIntervalMs: number;
  /** `leader.imbalance.check.interval.seconds`, or null without `auto.leader.rebalance.enable`. */
  readonly leaderImbalanceCheckIntervalMs: number | null;
  /** `unclean.leader.election.interval.ms`. */
  readonly uncleanElectionCheckIntervalMs: number;
  /** `delegation.token.expiry.check.interval.ms`. */
  readonly tokenExpiryCheckIntervalMs: number;
}

interface ControllerOptions {
  readonly nodeId: number;
  readonly state: ControllerState;
  readonly deciders: Deciders;
  readonly raft: ControllerRaft;
  readonly bootstrap: BootstrapMetadata | null;
  readonly times: ControllerTimes;
  /** Burst of the mutation quota: `controller.quota.window.num` × `controller.quota.window.size.seconds`. */
  readonly mutationBurstSeconds: number;
  readonly random: Random;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** The controller of this node, active or not. */
export class Controller implements ControllerApi {
  readonly #state: ControllerState;
  readonly #deciders: Deciders;
  readonly #tokens: DelegationTokenControl;
  readonly #options: ControllerOptions;
  readonly #pending = new PendingResponses();
  readonly #writer: RecordWriter;
  readonly #tasks: PeriodicTasks;
  readonly #mutationQuotas: MutationQuotas;
  /** The epoch in which this controller is active, or null. */
  #epoch: number | null = null;
  /** True until this process has seen the first active controller. */
  #isStarting = true;

  constructor(options: ControllerOptions) {
    this.#state = options.state;
    this.#deciders = options.deciders;
    this.#tokens = options.deciders.delegationTokens;
    this.#options = options;
    this.#writer = new RecordWriter(options);
    this.#mutationQuotas = new MutationQuotas(options.mutationBurstSeconds);
    this.#tasks = new PeriodicTasks(this.#periodicTasks(), options.clock, options.logger);
  }

  /** Whether this controller is the active one. */
  get isActive(): boolean {
    return this.#epoch !== null;
  }

  /** Becomes the active controller of `epoch`. All records of earlier epochs must have been replayed. */
  claim(epoch: number): void {
    const { clock, logger, bootstrap, nodeId } = this.#options;
    this.#epoch = epoch;
    // On the first activation after a start, expire the session of this node's own broker immediately. That session
    // belongs to the node's previous process, which has ended.
    this.#state.activate(clock.monotonicMs(), this.#isStarting ? nodeId : null);
    this.#isStarting = false;
    const decision = activationRecords(this.#state, bootstrap, this.#deciders.configuration.staticMinIsr);
    if (!decision.ok) throw new StateError(`Cannot activate the controller: ${decision.error.message}`);
    logger.info({ epoch }, decision.response);
    if (decision.records.length > 0) this.#writer.append(epoch, decision.records);
    this.#tasks.start();
  }

  /**
   * Stops being the active controller and drops uncommitted records. `leaderId` is the new active controller, or null.
   */
  renounce(leaderId: number | null): void {
    if (leaderId !== null) this.#isStarting = false;
    if (this.#epoch === null) return;
    this.#options.logger.warn({ epoch: this.#epoch }, 'lost leadership of the metadata quorum');
    this.#epoch = null;
    this.#tasks.stop();
    this.#pending.failAll(this.#notController());
    this.#state.deactivate();
  }

  /** Sends the responses that depend on records up to the committed `offset`. */
  onCommitted(offset: number): void {
    this.#pending.completeUpTo(offset);
  }

  /**
   * The unfenced brokers that this controller cannot confirm as alive. Either they have sent no heartbeat since this
   * controller became active, or they are suspected to have failed. Null while this controller is not active.
   */
  get unconfirmedBrokers(): readonly BrokerIdAndEpoch[] | null {
    return this.isActive ? this.#state.heartbeats.unconfirmed : null;
  }

  /**
   * Returns the time of a broker's last heartbeat; undefined if this controller is not active or the broker has no
   * session.
   */
  lastContactMs(broker: BrokerIdAndEpoch): number | undefined {
    return this.isActive ? this.#state.heartbeats.lastContactMs(broker) : undefined;
  }

  /** Notes that a broker's process may have ended. See `BrokerHeartbeats.suspect`. */
  suspect(broker: BrokerIdAndEpoch): void {
    if (this.isActive) this.#state.heartbeats.suspect(broker);
  }

  /** Fences a broker whose process is known to have ended. */
  endSession(broker: BrokerIdAndEpoch): void {
    if (!this.isActive) return;
    this.#state.heartbeats.endSession(broker);
    this.#tasks.runSoon(FENCING);
  }

  /** Stops the periodic tasks; requests are still handled. */
  stopTasks(): void {
    this.#tasks.stop();
  }

  /** Stops the controller and rejects pending requests. */
  close(): void {
    this.#tasks.stop();
    this.#epoch = null;
    this.#pending.failAll(this.#notController());
  }

  /** Code path: create-topics, step 6 — applies the quota for partition mutations. */
  createTopics: ControllerApi['createTopics'] = (context, request, access) =>
    this.#mutate(context, STRICT_VERSIONS.createTopics, request.timeoutMs, (charged) =>
      this.#deciders.topicCreation.createTopics(charged, request, access),
    );

  deleteTopics: ControllerApi['deleteTopics'] = (context, request, access) =>
    this.#mutate(context, STRICT_VERSIONS.deleteTopics, request.timeoutMs, (charged) =>
      this.#deciders.topicDeletion.deleteTopics(charged, request, access),
    );

  createPartitions: ControllerApi['createPartitions'] = (context, request, mayAlter) =>
    this.#mutate(context, STRICT_VERSIONS.createPartitions, request.timeoutMs, (charged) =>
      this.#deciders.partitionCreation.createPartitions(charged, request, mayAlter),
    );

  alterConfigs: ControllerApi['alterConfigs'] = (_context, request, access) =>
    this.#write(() => this.#deciders.alterConfigs.alter(request, access));

  incrementalAlterConfigs: ControllerApi['incrementalAlterConfigs'] = (_context, request, access) =>
    this.#write(() => this.#deciders.alterConfigs.incrementalAlter(request, access));

  registerBroker: ControllerApi['registerBroker'] = ({ requestVersion }, request) =>
    this.#write(() =>
      this.#deciders.cluster.registerBroker(request, {
        requestVersion,
        nextWriteOffset: this.#options.raft.logEndOffset,
        nowMs: this.#options.clock.monotonicMs(),
        finalizedLevels: this.#deciders.features.finalizedLevels,
      }),
    );

  processBrokerHeartbeat: ControllerApi['processBrokerHeartbeat'] = async (_context, request) => {
    // A rejected heartbeat still proves that the broker is alive.
    if (this.isActive) {
      const broker = { id: request.brokerId, epoch: toNumber(request.brokerEpoch) };
      this.#state.heartbeats.track(broker, this.#options.clock.monotonicMs());
    }
    const { response } = await this.#write(
      () => this.#deciders.lifecycle.processHeartbeat(request),
      ({ inControlledShutdown }, offset) => {
        if (inControlledShutdown) this.#state.heartbeats.setControlledShutdownOffset(request.brokerId, offset);
      },
    );
    return response;
  };

  unregisterBroker: ControllerApi['unregisterBroker'] = (_context, request) =>
    this.#write(() => this.#deciders.lifecycle.unregister(request));

  registerController: ControllerApi['registerController'] = (_context, request) =>
    this.#write(() => this.#deciders.cluster.registerController(request));

  unregisterController: ControllerApi['unregisterController'] = (_context, request) =>
    this.#write(() => this.#deciders.cluster.unregisterController(request, this.#options.nodeId));

  alterPartition: ControllerApi['alterPartition'] = ({ requestVersion }, request) =>
    // As in Kafka, an empty request succeeds without any checks.
    request.topics.length === 0
      ? Promise.resolve(newAlterPartitionResponse())
      : this.#write(() => this.#deciders.isrChanges.alterPartition(request, requestVersion));

  assignReplicasToDirs: ControllerApi['assignReplicasToDirs'] = (_context, request) =>
    this.#write(() => this.#deciders.directories.assign(request));

  electLeaders: ControllerApi['electLeaders'] = (_context, request) =>
    this.#write(this.#inTime(request.timeoutMs, () => this.#deciders.elections.electLeaders(request)));

  alterPartitionReassignments: ControllerApi['alterPartitionReassignments'] = (_context, request) =>
    this.#write(this.#inTime(request.timeoutMs, () => this.#deciders.reassignments.alter(request)));

  listPartitionReassignments: ControllerApi['listPartitionReassignments'] = (_context, request) =>
    this.#write(() => decide([], listReassignments(this.#state.image, this.#state.index.reassigning, request)));

  allocateProducerIds: ControllerApi['allocateProducerIds'] = (_context, request) =>
    this.#write(() => allocateProducerIds(this.#state, this.#deciders.cluster, request));

  updateFeatures: ControllerApi['updateFeatures'] = ({ requestVersion }, request) =>
    this.#write(() => this.#deciders.features.updateFeatures(request, requestVersion));

  alterClientQuotas: ControllerApi['alterClientQuotas'] = (_context, request) =>
    this.#write(() => alterClientQuotas(this.#state, request));

  createAcls: ControllerApi['createAcls'] = (_context, request) =>
    this.#write(() => createAcls(this.#state, this.#options.random, request));

  deleteAcls: ControllerApi['deleteAcls'] = (_context, request) => this.#write(() => deleteAcls(this.#state, request));

  alterUserScramCredentials: ControllerApi['alterUserScramCredentials'] = (_context, request) =>
    this.#write(() => alterScramCredentials(this.#state, scramKeys, request));

  createDelegationToken: ControllerApi['createDelegationToken'] = ({ requestVersion, origin }, request) =>
    this.#write(() => this.#tokens.create(request, requestVersion, requesterOf(origin), this.#nowMs()));

  renewDelegationToken: ControllerApi['renewDelegationToken'] = ({ origin }, request) =>
    this.#write(() => this.#tokens.renew(request, requesterOf(origin), this.#nowMs()));

  expireDelegationToken: ControllerApi['expireDelegationToken'] = ({ origin }, request) =>
    this.#write(() => this.#tokens.expire(request, requesterOf(origin), this.#nowMs()));

  describeQuorum: ControllerApi['describeQuorum'] = async (_context, request) =>
    this.#options.raft.describeQuorum(request);

  addRaftVoter: ControllerApi['addRaftVoter'] = ({ requestVersion }, request) =>
    this.#options.raft.handle(ApiKey.ADD_RAFT_VOTER, request, { ...NO_LISTENER, apiVersion: requestVersion });

  removeRaftVoter: ControllerApi['removeRaftVoter'] = ({ requestVersion }, request) =>
    this.#options.raft.handle(ApiKey.REMOVE_RAFT_VOTER, request, { ...NO_LISTENER, apiVersion: requestVersion });

  /** Returns the usage of the mutation quotas, as measured while this controller was active. */
  mutationUsage(): Iterable<MutationUsage> {
    return this.#mutationQuotas.usage(this.#options.clock.monotonicMs());
  }

  /** Applies the client's mutation quota to a request; the response contains the throttle time (KIP-599). */
  async #mutate<T extends { throttleTimeMs: number }>(
    context: ControllerRequestContext,
    strictSinceVersion: number,
    timeoutMs: number,
    makeDecision: (context: ControllerRequestContext) => Decision<T>,
  ): Promise<T> {
    const write = (charged: ControllerRequestContext): Promise<T> =>
      this.#write(this.#inTime(timeoutMs, () => makeDecision(charged)));
    const { origin, requestVersion } = context;
    const { clientQuotas } = this.#state.image;
    if (origin === undefined || clientQuotas.entities.size === 0) return write(context);
    const nowMs = (): number => this.#options.clock.monotonicMs();
    const client = { user: origin.principal.name, clientId: origin.clientId };
    const quota = this.#mutationQuotas.of(clientQuotas, client, requestVersion >= strictSinceVersion, nowMs());
    if (quota === undefined) return write(context);
    const chargePartitionMutations = (count: number): number | null => quota.charge(count, nowMs());
    const response = await write({ ...context, chargePartitionMutations });
    return { ...response, throttleTimeMs: quota.throttleMs(nowMs()) };
  }

  /**
   * Wraps `makeDecision` so that it rejects the request if the client's timeout has already passed. A timeout of 0
   * always fails.
   */
  #inTime<T>(timeoutMs: number, makeDecision: () => Decision<T>): () => Decision<T> {
    const { clock } = this.#options;
    const deadlineMs = clock.monotonicMs() + timeoutMs;
    return () => (clock.monotonicMs() < deadlineMs ? makeDecision() : reject(ErrorCode.REQUEST_TIMED_OUT));
  }

  /**
   * Runs `makeDecision` as soon as the records of the previous decision are written, and writes the new records.
   * Resolves with the response once they are committed.
   * Code path: create-topics, step 8 — appends the records to the metadata log and responds once they are committed.
   */
  #write<T>(makeDecision: () => Decision<T>, onAppended?: (response: T, lastOffset: number) => void): Promise<T> {
    const { busy } = this.#writer;
    if (busy !== null) return busy.then(() => this.#write(makeDecision, onAppended));
    const epoch = this.#epoch;
    if (epoch === null) return Promise.reject(this.#notController());

    try {
      const decision = makeDecision();
      if (!decision.ok) return Promise.reject(new ApiError(decision.error.code, decision.error.message));

      const { records, atomic, response } = decision;
      if (records.length === 0) {
        onAppended?.(response, this.#options.raft.logEndOffset - 1);
        // Even a decision without records must wait, because its response may depend on uncommitted records of earlier
        // requests.
        return this.#whenCommitted(this.#pending.highestOffset, response);
      }

      const respond = (lastOffset: number): Promise<T> => {
        onAppended?.(response, lastOffset);
        return this.#whenCommitted(lastOffset, response);
      };
      const appended = atomic ? this.#writer.appendAtomically(epoch, records) : this.#writer.appendAll(epoch, records);
      if (typeof appended === 'number') return respond(appended);

      // Check the epoch, not just whether this controller is active. It may have lost the leadership and become active
      // again in a later epoch.
      const errorOf = (error: unknown): ApiError =>
        this.#epoch === epoch ? this.#unexpected(error) : this.#notController();
      return appended.then(respond, (error) => Promise.reject(errorOf(error)));
    } catch (error) {
      return Promise.reject(this.#unexpected(error));
    }
  }

  #whenCommitted<T>(offset: number, response: T): Promise<T> {
    if (offset === -1) return Promise.resolve(response);
    return new Promise((resolve, fail) => this.#pending.add(offset, () => resolve(response), fail));
  }

  #unexpected(error: unknown): ApiError {
    if (error instanceof ApiError) return error;
    if (this.#epoch === null) return this.#notController();
    // A retriable error is expected: it means that an authorization decision is pending, and the caller tries again.
    const isExpected = error instanceof KafkaError && error.retriable;
    if (!isExpected) this.#options.logger.error({ error }, 'controller operation failed');
    return new ApiError(ErrorCode.UNKNOWN_SERVER_ERROR, null, { cause: error });
  }

  readonly #nowMs = (): number => this.#options.clock.nowMs();

  #notController(): ApiError {
    const { leaderId } = this.#options.raft.leader;
    const message =
      leaderId === null
        ? 'No controller appears to be active.'
        : `The active controller appears to be node ${leaderId}.`;
    return new ApiError(ErrorCode.NOT_CONTROLLER, message);
  }

  #periodicTasks(): PeriodicTask[] {
    const { times, clock } = this.#options;
    const noOp: MetadataRecord = { type: 'NoOpRecord', version: 0, data: newNoOpRecord() };
    const task = (name: string, periodMs: number | null, makeDecision: () => Decision<boolean>): PeriodicTask[] =>
      periodMs === null || periodMs <= 0 ? [] : [{ name, periodMs, run: () => this.#runTask(makeDecision) }];
    const { elections, lifecycle } = this.#deciders;
    const balancePeriodMs = times.leaderImbalanceCheckIntervalMs ?? 0;
    const fencePeriodMs = Math.max(1, times.brokerSessionTimeoutMs / 8);
    return [
      ...task('writeNoOpRecord', times.maxIdleIntervalMs, () => decide([noOp], false)),
      ...task(FENCING, fencePeriodMs, () => lifecycle.fenceOneStaleBroker(clock.monotonicMs())),
      ...task('electPreferred', balancePeriodMs, () => elections.balanceLeaders(clock.monotonicMs(), balancePeriodMs)),
      ...task('electUnclean', times.uncleanElectionCheckIntervalMs, () => elections.electUncleanly()),
      ...task('expireDelegationTokens', times.tokenExpiryCheckIntervalMs, () => this.#tokens.sweep(this.#nowMs())),
    ];
  }

  /** Runs a periodic task. Returns true if it should run again soon, because work remains or the writer is busy. */
  #runTask(makeDecision: () => Decision<boolean>): boolean {
    const epoch = this.#epoch;
    if (epoch === null) return false;
    if (this.#writer.busy !== null) return true;
    const decision = makeDecision();
    if (!decision.ok) throw new ApiError(decision.error.code, decision.error.message);
    const { records, atomic, response } = decision;
    if (records.length === 0) return response;
    if (atomic) this.#writer.append(epoch, records);
    else this.#inBackground(this.#writer.appendAll(epoch, records));
    return response;
  }

  #inBackground(appended: number | Promise<number>): void {
    if (typeof appended === 'number') return;
    appended.catch((error) => this.#options.logger.warn({ error }, 'cannot write the records of a periodic task'));
  }
}

/** The principal that requests a delegation token. */
const requesterOf = (origin: RequestOrigin | undefined): Principal => origin?.principal ?? ANONYMOUS;
