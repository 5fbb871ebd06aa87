/**
 * The addresses that a client uses for its first connection to a cluster. It tries the configured addresses first, and
 * then the addresses of brokers that it has seen.
 *
 * Source: org.apache.kafka.clients.admin.internals.AdminMetadataManager, KIP-899.
 */
import { messageOf, TransportError } from '@skarab/base';
import type { Address, NodeIdentity } from '../ports.ts';
import { type ChannelSettings, NodeChannel } from './node-channel.ts';

/**
 * The bootstrap addresses, or a function that looks them up. The function is called before the first connection, and
 * again after a connection has failed.
 */
export type Bootstrap = readonly Address[] | (() => Promise<readonly Address[]>);

/**
 * The broker addresses from the last Metadata response. Clients of one cluster share this list, so that a new client
 * can connect even after the bootstrap servers have been removed from the cluster.
 */
export interface SeenBrokers {
  /** An address may pass to another cluster, so each has the identity of its broker, if the client checks that. */
  addresses: readonly (Address & { readonly identity?: NodeIdentity | undefined })[];
}

export class BootstrapServers {
  readonly #bootstrap: Bootstrap;
  readonly #seen: SeenBrokers;
  readonly #settings: ChannelSettings;
  /** The channels by HOST:PORT, in the order in which they are tried. */
  readonly #channels = new Map<string, NodeChannel>();
  #configured: readonly Address[];
  #needsLookUp: boolean;
  #lookingUp: Promise<void> | undefined;
  #isClosed = false;

  constructor(bootstrap: Bootstrap, seen: SeenBrokers, settings: ChannelSettings) {
    this.#bootstrap = bootstrap;
    this.#seen = seen;
    this.#settings = settings;
    this.#needsLookUp = typeof bootstrap === 'function';
    this.#configured = typeof bootstrap === 'function' ? [] : bootstrap;
  }

  /** A channel with a connection; undefined if there is none. */
  get connected(): NodeChannel | undefined {
    return [...this.#channels.values()].find(({ inFlight }) => inFlight !== undefined);
  }

  /**
   * Returns the channels in the order in which to try them. A server that accepts connections but never responds moves
   * behind the other servers.
   */
  channels(): NodeChannel[] {
    const wanted = new Map([...this.#configured, ...this.#seen.addresses].map((one) => [nameOf(one), one]));
    for (const [node, address] of wanted) {
      if (this.#channels.has(node)) continue;
      const channel = new NodeChannel({
        ...this.#settings,
        node,
        address: () => address,
        expectedNode: () => this.#expectedAt(node),
      });
      if (this.#isClosed) channel.close();
      this.#channels.set(node, channel);
    }
    for (const [node, channel] of this.#channels) {
      if (wanted.has(node) || (channel.inFlight ?? 0) > 0) continue;
      channel.close();
      this.#channels.delete(node);
    }
    return [...this.#channels.values()].sort((a, b) => a.failures - b.failures);
  }

  includes(channel: NodeChannel): boolean {
    return [...this.#channels.values()].includes(channel);
  }

  /**
   * Moves a server to the end of the order. A server that is partitioned from the cluster accepts connections, but may
   * know no brokers, not respond, or respond with retriable errors.
   */
  moveToEnd(channel: NodeChannel): void {
    const [node] = [...this.#channels].find(([, one]) => one === channel) ?? [];
    if (node === undefined) return;
    this.#channels.delete(node);
    this.#channels.set(node, channel);
  }

  /** Call this when no server could be reached. */
  onUnreachable(): void {
    this.#needsLookUp = typeof this.#bootstrap === 'function';
  }

  /**
   * Looks up the bootstrap addresses with the configured function. Returns undefined if no lookup is needed.
   *
   * @throws TransportError if the function fails and no address is known.
   */
  lookUp(): Promise<void> | undefined {
    const bootstrap = this.#bootstrap;
    if (!this.#needsLookUp || this.#isClosed || typeof bootstrap !== 'function') return undefined;
    this.#lookingUp ??= this.#call(bootstrap).finally(() => {
      this.#lookingUp = undefined;
    });
    return this.#lookingUp;
  }

  close(): void {
    this.#isClosed = true;
    for (const channel of this.#channels.values()) channel.close();
  }

  /** A configured address is trusted to lead to the right cluster, whichever node responds there. */
  #expectedAt(name: string): NodeIdentity | undefined {
    const hasName = (address: Address): boolean => nameOf(address) === name;
    return this.#configured.some(hasName) ? undefined : this.#seen.addresses.find(hasName)?.identity;
  }

  async #call(find: () => Promise<readonly Address[]>): Promise<void> {
    try {
      const addresses = await find();
      if (addresses.length === 0) throw new Error('the list is empty');
      this.#configured = addresses;
      this.#needsLookUp = false;
    } catch (cause) {
      if (this.channels().length > 0) return;
      const reason = messageOf(cause);
      throw new TransportError('CONNECT', `cannot look up the bootstrap servers: ${reason}`, {
        retriable: true,
        cause,
      });
    }
  }
}

function nameOf({ host, port }: Address): string {
  return `${host}:${port}`;
}
