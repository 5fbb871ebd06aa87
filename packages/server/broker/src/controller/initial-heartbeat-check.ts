/**
 * Reports brokers that have sent no heartbeat shortly after this node has become the active controller.
 *
 * Live brokers immediately send a heartbeat to a new active controller. A broker that failed together with the previous
 * controller sends none. Without this check, the new controller would consider that broker alive until its session
 * times out.
 */
import type { Clock, Timer } from '@skarab/base';
import type { BrokerIdAndEpoch, MetadataPublisher } from '@skarab/metadata';
import type { LeaderAndEpoch } from '@skarab/raft';

/** Time within which the first heartbeats must arrive. */
const GRACE_PERIOD_MS = 50;

interface NewController {
  readonly leader: LeaderAndEpoch;
  /** The brokers that have sent no heartbeat to this controller yet; null while the controller is not active. */
  readonly unconfirmedBrokers: readonly BrokerIdAndEpoch[] | null;
}

export class InitialHeartbeatCheck implements MetadataPublisher {
  readonly name = 'initial-heartbeat-check';
  readonly #nodeId: number;
  readonly #controller: NewController;
  readonly #onUnconfirmed: (broker: BrokerIdAndEpoch) => void;
  readonly #clock: Clock;
  #timer: Timer | undefined;

  constructor(
    nodeId: number,
    controller: NewController,
    onUnconfirmed: (broker: BrokerIdAndEpoch) => void,
    clock: Clock,
  ) {
    this.#nodeId = nodeId;
    this.#controller = controller;
    this.#onUnconfirmed = onUnconfirmed;
    this.#clock = clock;
  }

  onControllerChange({ leaderId, epoch }: LeaderAndEpoch): void {
    if (leaderId === this.#nodeId) this.#scheduleCheck(epoch);
  }

  stop(): void {
    this.#timer?.cancel();
  }

  #scheduleCheck(epoch: number): void {
    this.#timer = this.#clock.after(GRACE_PERIOD_MS, () => {
      const { leader, unconfirmedBrokers } = this.#controller;
      if (leader.leaderId !== this.#nodeId || leader.epoch !== epoch) return;
      // Check again later if the controller is not active yet. The quorum leader becomes active only after applying all
      // committed records.
      if (unconfirmedBrokers === null) this.#scheduleCheck(epoch);
      for (const broker of unconfirmedBrokers ?? []) this.#onUnconfirmed(broker);
    });
  }
}
