/**
 * The network between clients and brokers, with faults that a test switches on and off.
 */
import type { Address, Dialer, SocketChannel, SocketEvents } from '@skarab/connections';
import { type ListenerOptions, type ServerListener, tcpTransport } from '@skarab/network';
import { checkFields } from '../options/known-fields.ts';
import { backgroundNetwork } from './background-network.ts';
import { isBroker } from './client-id.ts';
import { ClientTransport } from './client-transport.ts';
import { GOOD_CONDITIONS, type LineConditions } from './line.ts';
import type { ClientFilter, NetworkFault, NetworkFaults } from './network-faults.ts';

interface ActiveFault {
  readonly clients: ClientFilter;
  readonly conditions: Partial<LineConditions>;
  readonly isCut: boolean;
}

export class ClientNetwork implements NetworkFaults, Dialer {
  readonly #faults = new Set<ActiveFault>();
  /** Maps each open connection to the ID of its broker. */
  readonly #connections = new Map<ClientTransport, number>();
  readonly #events = {
    onIdentified: (connection: ClientTransport): void => this.#apply(connection),
    onClosed: (connection: ClientTransport): void => void this.#connections.delete(connection),
  };

  cut(clients: ClientFilter = {}): NetworkFault {
    return this.#add({ clients, conditions: {}, isCut: true });
  }

  silence(clients: ClientFilter = {}): NetworkFault {
    return this.#add({ clients, conditions: { isSilent: true }, isCut: false });
  }

  delay(latencyMs: number, clients: ClientFilter = {}): NetworkFault {
    if (!(latencyMs >= 0)) throw new TypeError(`latencyMs must not be negative, but is ${latencyMs}`);
    return this.#add({ clients, conditions: { latencyMs }, isCut: false });
  }

  limit(bytesPerSecond: number, clients: ClientFilter = {}): NetworkFault {
    if (!(bytesPerSecond > 0)) throw new TypeError(`bytesPerSecond must be positive, but is ${bytesPerSecond}`);
    return this.#add({ clients, conditions: { bytesPerSecond }, isCut: false });
  }

  heal(): void {
    this.#faults.clear();
    this.#update();
  }

  /** Returns false if a network fault prevents the client from reaching the broker. */
  reaches(clientId: string, brokerId: number): boolean {
    return !this.#faultsOf(clientId, brokerId).some(({ isCut, conditions }) => isCut || conditions.isSilent === true);
  }

  /** Connects to other brokers. */
  dial(address: Address, events: SocketEvents): SocketChannel {
    return backgroundNetwork.dial(address, events);
  }

  /** Creates a listener of a broker. */
  listen(options: ListenerOptions, brokerId: number): ServerListener {
    const { transport = tcpTransport } = options;
    return backgroundNetwork.listen({
      ...options,
      transport: (socket) => {
        const connection = new ClientTransport(transport(socket), this.#events);
        this.#connections.set(connection, brokerId);
        return connection;
      },
    });
  }

  #add(fault: ActiveFault): NetworkFault {
    checkFields('the clients of a network fault', fault.clients, ['clientId', 'brokerId']);
    this.#faults.add(fault);
    this.#update();
    const heal = (): void => {
      if (this.#faults.delete(fault)) this.#update();
    };
    return { heal, [Symbol.dispose]: heal };
  }

  #faultsOf(clientId: string, brokerId: number | undefined): ActiveFault[] {
    return [...this.#faults].filter(
      ({ clients }) => (clients.clientId ?? clientId) === clientId && (clients.brokerId ?? brokerId) === brokerId,
    );
  }

  #update(): void {
    for (const connection of [...this.#connections.keys()]) this.#apply(connection);
  }

  #apply(connection: ClientTransport): void {
    const { clientId } = connection;
    if (clientId === undefined || isBroker(clientId)) return;
    const faults = this.#faultsOf(clientId, this.#connections.get(connection));
    if (faults.some(({ isCut }) => isCut)) connection.close();
    else connection.change(combine(faults.map(({ conditions }) => conditions)));
  }
}

/** Combines the conditions of several faults: latencies add up, and the lowest speed limit applies. */
function combine(conditions: readonly Partial<LineConditions>[]): LineConditions {
  if (conditions.length === 0) return GOOD_CONDITIONS;
  return {
    isSilent: conditions.some(({ isSilent }) => isSilent === true),
    latencyMs: conditions.reduce((sum, { latencyMs = 0 }) => sum + latencyMs, 0),
    bytesPerSecond: Math.min(...conditions.map(({ bytesPerSecond = Number.POSITIVE_INFINITY }) => bytesPerSecond)),
  };
}
