/**
 * Checks suspected brokers by connecting to their listeners. A broker that refuses connections twice in a row is fenced
 * without waiting for its session to time out.
 *
 * A broker is suspected in three cases:
 * - Its heartbeat connection is closed.
 * - It refuses a connection from the quorum leader.
 * - It sends no heartbeat to a new active controller.
 *
 * A live broker is not fenced by mistake. It immediately sends a heartbeat over a new connection, which ends the check.
 * Even if it is too busy to send the heartbeat, its operating system still accepts connections.
 */
import { type Clock, sleep } from '@skarab/base';
import { type Dialer, probeAddress } from '@skarab/connections';
import type { BrokerIdAndEpoch, MetadataImage } from '@skarab/metadata';

/**
 * The delay before a suspected broker is first checked. Within this time, a live broker sends its next heartbeat, and a
 * dying broker closes its listeners.
 */
const INITIAL_DELAY_MS = 50;
const INTERVAL_MS = 250;
const CONNECT_TIMEOUT_MS = 500;
const MAX_REFUSALS = 2;

interface SessionController {
  readonly image: MetadataImage;
  /** The time of the last heartbeat; undefined if the controller is not active or the broker has no session. */
  lastContactMs(broker: BrokerIdAndEpoch): number | undefined;
  suspect(broker: BrokerIdAndEpoch): void;
  endSession(broker: BrokerIdAndEpoch): void;
}

export class BrokerFailureDetector {
  readonly #controller: SessionController;
  readonly #dialer: Dialer;
  readonly #clock: Clock;
  /** Maps the ID of each broker that is being checked to its broker epoch. */
  readonly #checked = new Map<number, number>();

  constructor(controller: SessionController, dialer: Dialer, clock: Clock) {
    this.#controller = controller;
    this.#dialer = dialer;
    this.#clock = clock;
  }

  /** Starts checking whether the broker that is registered with this ID has failed. */
  suspectRegistered(id: number): void {
    const epoch = this.#controller.image.cluster.brokers.get(id)?.epoch;
    if (epoch !== undefined) this.suspect({ id, epoch });
  }

  /**
   * Starts checking whether a broker has failed. Does nothing if a check for the same broker epoch is already running.
   */
  suspect(broker: BrokerIdAndEpoch): void {
    if (this.#checked.get(broker.id) === broker.epoch) return;
    this.#checked.set(broker.id, broker.epoch);
    void this.#check(broker).finally(() => {
      if (this.#checked.get(broker.id) === broker.epoch) this.#checked.delete(broker.id);
    });
  }

  async #check(broker: BrokerIdAndEpoch): Promise<void> {
    const controller = this.#controller;
    const contactMs = controller.lastContactMs(broker);
    if (contactMs === undefined) return;
    controller.suspect(broker);
    await sleep(this.#clock, INITIAL_DELAY_MS);
    let refusals = 0;
    while (controller.lastContactMs(broker) === contactMs) {
      refusals = (await this.#refuses(broker)) ? refusals + 1 : 0;
      if (refusals === MAX_REFUSALS) {
        if (controller.lastContactMs(broker) === contactMs) controller.endSession(broker);
        return;
      }
      await sleep(this.#clock, INTERVAL_MS);
    }
  }

  /**
   * Returns whether all listeners of the broker refuse connections. A single refusing listener proves nothing, because
   * an address such as localhost may lead to a different machine when the controller connects to it.
   */
  async #refuses({ id }: BrokerIdAndEpoch): Promise<boolean> {
    const listeners = [...(this.#controller.image.cluster.brokers.get(id)?.listeners.values() ?? [])];
    const presences = await Promise.all(
      listeners.map((address) => probeAddress(address, this.#dialer, this.#clock, CONNECT_TIMEOUT_MS)),
    );
    return presences.length > 0 && presences.every((presence) => presence === 'absent');
  }
}
