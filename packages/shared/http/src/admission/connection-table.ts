/**
 * Limits the connections of a port so that no client can lock others out.
 *
 * One client network may use all connections as long as no other network needs any, because that network may be a
 * proxy.
 *
 * When the port is full, a new connection replaces an existing one. The candidates are, in order:
 * 1. A connection on which no request has been admitted yet.
 * 2. A connection from a network that has far more connections than the new client's network.
 */

export interface Connection {
  /** The client's address and port. */
  readonly id: string;
  readonly network: string;
  readonly close: () => void;
}

/**
 * When the port is full, connections without an admitted request are closed first, but only if they exceed this share
 * of the connection limit. A smaller number of them probably belongs to clients that are about to authenticate.
 */
const UNADMITTED_SHARE = 0.1;

/** Connections grouped by client network. Within each group, the oldest connection comes first. */
class Groups {
  readonly #groups = new Map<string, Set<Connection>>();
  size = 0;

  sizeOf(network: string): number {
    return this.#groups.get(network)?.size ?? 0;
  }

  add(connection: Connection): void {
    const group = this.#groups.get(connection.network) ?? new Set();
    this.#groups.set(connection.network, group.add(connection));
    this.size++;
  }

  delete(connection: Connection): void {
    const group = this.#groups.get(connection.network);
    if (group?.delete(connection) !== true) return;
    this.size--;
    if (group.size === 0) this.#groups.delete(connection.network);
  }

  oldestOfLargest(): Connection | undefined {
    let largest = new Set<Connection>();
    for (const group of this.#groups.values()) if (group.size > largest.size) largest = group;
    const [oldest] = largest;
    return oldest;
  }
}

export class ConnectionTable {
  readonly #max: number;
  readonly #maxOfNetwork: number;
  readonly #all = new Groups();
  readonly #unadmitted = new Groups();
  readonly #unadmittedById = new Map<string, Connection>();

  constructor(max: number, maxOfNetwork: number) {
    this.#max = max;
    this.#maxOfNetwork = maxOfNetwork;
  }

  get hasUnadmitted(): boolean {
    return this.#unadmitted.size > 0;
  }

  /** Adds a connection, and may close another connection to make room. Returns false if there is no room. */
  add(connection: Connection): boolean {
    if (this.#all.sizeOf(connection.network) >= this.#maxOfNetwork) return false;
    if (this.#all.size >= this.#max) {
      const replaced = this.#replacedBy(connection);
      if (replaced === undefined) return false;
      this.delete(replaced);
      replaced.close();
    }
    this.#all.add(connection);
    this.#unadmitted.add(connection);
    this.#unadmittedById.set(connection.id, connection);
    return true;
  }

  /** Call this when a request was admitted on a connection. */
  onAdmitted(id: string): void {
    const connection = this.#unadmittedById.get(id);
    if (connection === undefined) return;
    this.#unadmittedById.delete(id);
    this.#unadmitted.delete(connection);
  }

  delete(connection: Connection): void {
    this.#all.delete(connection);
    this.#unadmitted.delete(connection);
    if (this.#unadmittedById.get(connection.id) === connection) this.#unadmittedById.delete(connection.id);
  }

  #replacedBy({ network }: Connection): Connection | undefined {
    if (this.#unadmitted.size > Math.max(1, this.#max * UNADMITTED_SHARE)) return this.#unadmitted.oldestOfLargest();
    const oldest = this.#all.oldestOfLargest();
    const isUnfair = oldest !== undefined && this.#all.sizeOf(oldest.network) > 2 * (this.#all.sizeOf(network) + 1);
    return isUnfair ? oldest : undefined;
  }
}
