/**
 * Tracks the connections on which brokers send heartbeats to this controller. A closed connection suggests that its
 * broker has failed.
 *
 * The operating system closes the connections of a dead process immediately, long before the broker's session times
 * out. A closed connection proves nothing by itself, so `BrokerFailureDetector` checks the broker. After a host or
 * network failure, connections stay open until the session times out. JVM Kafka has no such mechanism.
 */
import type { BrokerIdAndEpoch } from '@skarab/metadata';
import type { PeerConnection } from '@skarab/network';

export class BrokerConnections {
  readonly #onLost: (broker: BrokerIdAndEpoch) => void;
  readonly #brokers = new Map<PeerConnection, BrokerIdAndEpoch>();
  /**
   * The connection on which each broker sent its latest heartbeat. Only the loss of this connection makes a broker
   * suspect, because a live broker may close its older connections.
   */
  readonly #latest = new Map<number, PeerConnection>();

  constructor(onLost: (broker: BrokerIdAndEpoch) => void) {
    this.#onLost = onLost;
  }

  /**
   * Called when a heartbeat has been accepted. The heartbeat's connection may already have been closed while the
   * controller processed it.
   */
  onHeartbeat(connection: PeerConnection, id: number, epoch: number): void {
    this.#brokers.set(connection, { id, epoch });
    this.#latest.set(id, connection);
    if (connection.isClosed) this.onClosed(connection);
  }

  onClosed(connection: PeerConnection): void {
    const broker = this.#brokers.get(connection);
    if (broker === undefined) return;
    this.#brokers.delete(connection);
    if (this.#latest.get(broker.id) !== connection) return;
    this.#latest.delete(broker.id);
    this.#onLost(broker);
  }
}
