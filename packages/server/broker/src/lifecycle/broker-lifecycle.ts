/**
 * Registers a broker with the controller, sends its heartbeats, and requests its controlled shutdown.
 *
 * Source: KIP-631, kafka.server.BrokerLifecycleManager.
 */
import { type Clock, type Logger, messageOf, StateError, sleep, type Timer, type Uuid } from '@skarab/base';
import {
  type BrokerHeartbeatRequest,
  type BrokerHeartbeatResponse,
  type BrokerRegistrationRequest,
  type BrokerRegistrationResponse,
  ErrorCode,
  errorName,
  newBrokerHeartbeatRequest,
} from '@skarab/protocol';

export interface ControllerPort {
  registerBroker(request: BrokerRegistrationRequest): Promise<BrokerRegistrationResponse>;
  heartbeat(request: BrokerHeartbeatRequest): Promise<BrokerHeartbeatResponse>;
}

export interface BrokerLifecycleOptions {
  readonly nodeId: number;
  readonly controller: ControllerPort;
  /** Returns the offset of the last metadata record that this broker has applied. */
  readonly metadataOffset: () => number;
  /** Resolves with false if so few voters are running that no controller can be active; see `QuorumProbe`. */
  readonly isQuorumPossible: () => Promise<boolean>;
  /** Returns the addresses with which this node ID is registered in the metadata. */
  readonly registeredAddresses: () => string[];
  /** Returns the IDs of failed log directories. */
  readonly offlineDirectories: () => Uuid[];
  /**
   * Returns the IDs of the cordoned log directories, which get no new replicas. Returns null if the cluster's metadata
   * version does not support cordoning.
   */
  readonly cordonedDirectories: () => Uuid[] | null;
  /** `broker.heartbeat.interval.ms`. */
  readonly heartbeatIntervalMs: number;
  /** `initial.broker.registration.timeout.ms`. */
  readonly registrationTimeoutMs: number;
  readonly clock: Clock;
  readonly logger: Logger;
}

export type LifecycleState = 'starting' | 'registered' | 'running' | 'shuttingDown' | 'stopped';

const RETRY_MS = 50;
/** Heartbeat interval while the broker waits to be unfenced or to shut down. */
const URGENT_INTERVAL_MS = 10;
/** The heartbeat interval that is used instead of `URGENT_INTERVAL_MS` after a heartbeat has failed. */
const URGENT_RETRY_MS = 100;
/** Interval of the quorum checks during a controlled shutdown. */
const QUORUM_CHECK_INTERVAL_MS = 250;
/**
 * How long the quorum must be unavailable before a controlled shutdown gives up. This is longer than a voter needs to
 * restart.
 */
const QUORUM_LOST_MS = 1500;

export class BrokerLifecycle {
  readonly #options: BrokerLifecycleOptions;
  #state: LifecycleState = 'starting';
  /** Whether the controller has fenced this broker while it was running. */
  #isFenced = false;
  #brokerEpoch = -1;
  #timer: Timer | undefined;
  #isSending = false;
  /** Whether another heartbeat must follow the current one immediately. */
  #mustSendAgain = false;
  /** Whether the last heartbeat failed. */
  #hasFailed = false;
  #lastError: string | undefined = 'no response yet';
  /** The failed log directories whose failure the controller has acknowledged. */
  readonly #reported = new Set<Uuid>();
  #lastResponseMs = 0;
  readonly #waiters: { readonly state: LifecycleState; readonly resolve: () => void }[] = [];

  constructor(options: BrokerLifecycleOptions) {
    this.#options = options;
  }

  get state(): LifecycleState {
    return this.#state;
  }

  /** -1 before the registration. */
  get brokerEpoch(): number {
    return this.#brokerEpoch;
  }

  /** Why the latest registration or heartbeat has not succeeded; undefined if it has. */
  get lastError(): string | undefined {
    return this.#lastError;
  }

  /**
   * Registers the broker; retries while no controller is available.
   *
   * @throws StateError if the controller rejects the broker or the timeout expires.
   */
  async register(registration: BrokerRegistrationRequest): Promise<void> {
    const { controller, registrationTimeoutMs, clock, logger } = this.#options;
    const deadlineMs = clock.monotonicMs() + registrationTimeoutMs;

    for (;;) {
      const errorCode = await controller.registerBroker(registration).then(
        (response) => {
          if (response.errorCode === ErrorCode.NONE) this.#brokerEpoch = Number(response.brokerEpoch);
          this.#lastError = this.#explain(response.errorCode);
          return response.errorCode;
        },
        (error: unknown) => {
          logger.debug({ error: String(error) }, 'registration failed');
          this.#lastError = messageOf(error);
          return ErrorCode.NOT_CONTROLLER;
        },
      );
      if (errorCode === ErrorCode.NONE) break;
      if (errorCode !== ErrorCode.NOT_CONTROLLER && errorCode !== ErrorCode.DUPLICATE_BROKER_REGISTRATION) {
        throw new StateError(`the controller rejected this broker: ${errorName(errorCode)}`);
      }

      if (this.#state === 'stopped') throw new StateError('stopped while registering');
      if (clock.monotonicMs() >= deadlineMs)
        throw new StateError(
          `unable to register with the controller quorum within ${registrationTimeoutMs} ms: ${this.#lastError}`,
        );

      await sleep(clock, RETRY_MS);
    }

    this.#enter('registered');
    this.#sendNow();
  }

  /** Reports a failed log directory. Calls `onTimeout` if the controller has not acknowledged it within `timeoutMs`. */
  reportOfflineDirectory(directoryId: Uuid, timeoutMs: number, onTimeout: () => void): void {
    this.#sendNow();
    this.#options.clock.after(timeoutMs, () => {
      if (this.#state !== 'stopped' && !this.#reported.has(directoryId)) onTimeout();
    });
  }

  /**
   * Sends a heartbeat immediately if the broker is running. Must be called when another controller becomes active and
   * when the heartbeat connection is lost. In both cases, the controller suspects that the broker has failed until a
   * heartbeat arrives.
   */
  sendHeartbeat(): void {
    if (this.#state === 'running') this.#sendNow();
  }

  /** Resolves once the controller has unfenced this broker. */
  whenRunning(): Promise<void> {
    return this.#when('running');
  }

  /**
   * Requests a controlled shutdown and waits until the controller grants it or `timeoutMs` has passed. Gives up earlier
   * if there is no quorum any more, for example because all nodes are being stopped. JVM Kafka waits five minutes in
   * that case.
   */
  async shutDown(timeoutMs: number): Promise<void> {
    if (this.#state === 'running') {
      this.#enter('shuttingDown');
      this.#sendNow();
      const { promise, resolve } = Promise.withResolvers<void>();
      const deadline = this.#options.clock.after(timeoutMs, resolve);
      await Promise.race([this.#when('stopped'), promise, this.#whenQuorumIsLost()]);
      deadline.cancel();
    }
    this.stop();
  }

  /** Stops the heartbeats. */
  stop(): void {
    this.#timer?.cancel();
    this.#enter('stopped');
  }

  /**
   * Resolves when the quorum is lost, or when this broker has stopped. The quorum counts as lost if, for
   * `QUORUM_LOST_MS`, too few voters have been running and no controller has responded.
   */
  async #whenQuorumIsLost(): Promise<void> {
    const { clock, isQuorumPossible, logger } = this.#options;
    let lastPossibleMs = clock.monotonicMs();
    while (this.#state === 'shuttingDown') {
      await sleep(clock, QUORUM_CHECK_INTERVAL_MS);
      if (await isQuorumPossible()) lastPossibleMs = clock.monotonicMs();
      const lostMs = clock.monotonicMs() - Math.max(lastPossibleMs, this.#lastResponseMs);
      if (lostMs < QUORUM_LOST_MS) continue;
      logger.warn(
        { lostMs: Math.round(lostMs) },
        'skipping controlled shutdown: a majority of the voters refuses connections',
      );
      return;
    }
  }

  #explain(errorCode: ErrorCode): string | undefined {
    if (errorCode === ErrorCode.NONE) return undefined;
    if (errorCode !== ErrorCode.DUPLICATE_BROKER_REGISTRATION) return errorName(errorCode);
    const { nodeId, registeredAddresses } = this.#options;
    return `duplicate node.id ${nodeId}: another broker with this node ID is running at ${registeredAddresses().join(', ') || 'an unknown address'}, or its session has not expired yet`;
  }

  #when(state: LifecycleState): Promise<void> {
    if (this.#state === state) return Promise.resolve();
    return new Promise((resolve) => this.#waiters.push({ state, resolve }));
  }

  #enter(state: LifecycleState): void {
    this.#state = state;
    for (const waiter of this.#waiters.splice(0)) {
      if (waiter.state === state) waiter.resolve();
      else this.#waiters.push(waiter);
    }
  }

  /** Sends a heartbeat now, or right after the one in flight. */
  #sendNow(): void {
    if (this.#isSending) {
      this.#mustSendAgain = true;
      return;
    }
    this.#timer?.cancel();
    void this.#send();
  }

  async #send(): Promise<void> {
    if (this.#state === 'starting' || this.#state === 'stopped') return;
    this.#isSending = true;
    this.#mustSendAgain = false;

    const { nodeId, controller, metadataOffset, offlineDirectories, cordonedDirectories, logger } = this.#options;
    const request = newBrokerHeartbeatRequest({
      brokerId: nodeId,
      brokerEpoch: BigInt(this.#brokerEpoch),
      currentMetadataOffset: BigInt(metadataOffset()),
      wantFence: false,
      wantShutDown: this.#state === 'shuttingDown',
      offlineLogDirs: offlineDirectories(),
      cordonedLogDirs: cordonedDirectories(),
    });

    try {
      const response = await controller.heartbeat(request);
      if (response.errorCode === ErrorCode.NONE) for (const id of request.offlineLogDirs) this.#reported.add(id);
      this.#lastResponseMs = this.#options.clock.monotonicMs();
      this.#hasFailed = false;
      this.#onResponse(response);
    } catch (error) {
      // Log only the first of several consecutive failures as a warning.
      logger[this.#hasFailed ? 'debug' : 'warn']({ error: String(error) }, 'heartbeat failed');
      this.#hasFailed = true;
      this.#lastError = String(error);
    }

    this.#isSending = false;
    this.#schedule();
  }

  #onResponse(response: BrokerHeartbeatResponse): void {
    const error = this.#explain(response.errorCode);
    // A broker that is starting or stopping sends a hundred heartbeats per second.
    const level = this.#state !== 'running' && error === this.#lastError ? 'debug' : 'warn';
    this.#lastError = error;
    if (error !== undefined) {
      this.#options.logger[level]({ error }, 'controller rejected heartbeat');
    } else if (this.#state === 'registered') {
      if (!response.isFenced) this.#enter('running');
      else if (response.isCaughtUp) this.#mustSendAgain = true;
    } else if (this.#state === 'shuttingDown' && response.shouldShutDown) this.#enter('stopped');
    if (this.#state === 'running') this.#onFencing(response.isFenced);
  }

  #onFencing(isFenced: boolean): void {
    if (isFenced === this.#isFenced) return;
    this.#isFenced = isFenced;
    const { logger } = this.#options;
    if (isFenced)
      logger.warn({}, 'fenced by the controller, which missed heartbeats: other brokers lead the partitions');
    else logger.info({}, 'unfenced: this broker serves clients again');
  }

  #schedule(): void {
    if (this.#state === 'stopped') return;
    const { clock, heartbeatIntervalMs } = this.#options;
    const isUrgent = this.#mustSendAgain || this.#state !== 'running';
    const urgentMs = this.#hasFailed ? URGENT_RETRY_MS : URGENT_INTERVAL_MS;
    const delayMs = isUrgent ? Math.min(urgentMs, heartbeatIntervalMs) : heartbeatIntervalMs;
    this.#timer = clock.after(delayMs, () => void this.#send());
  }
}
