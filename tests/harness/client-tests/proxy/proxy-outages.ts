/** The clients that cannot reach the brokers behind a proxy. */
import { EventEmitter, once } from 'node:events';
import type { NetworkFault } from '@skarab/testing';
import type { ClientChoice, Outages } from '../any-faults.ts';

interface Outage extends ClientChoice {
  readonly type: 'cut' | 'silence';
}

export class ProxyOutages implements Outages {
  readonly #outages = new Set<Outage>();
  readonly #events = new EventEmitter().setMaxListeners(0);
  readonly #onCut: () => void;

  constructor(onCut: () => void) {
    this.#onCut = onCut;
  }

  cut(clients: ClientChoice = {}): NetworkFault {
    const fault = this.#add({ ...clients, type: 'cut' });
    this.#onCut();
    return fault;
  }

  silence(clients: ClientChoice = {}): NetworkFault {
    return this.#add({ ...clients, type: 'silence' });
  }

  isCut(clientId: string | null): boolean {
    return this.#has('cut', clientId);
  }

  async untilNotSilent(clientId: string | null): Promise<void> {
    while (this.#has('silence', clientId)) await once(this.#events, 'healed');
  }

  #has(type: Outage['type'], clientId: string | null): boolean {
    return [...this.#outages].some((outage) => outage.type === type && (outage.clientId ?? clientId) === clientId);
  }

  #add(outage: Outage): NetworkFault {
    this.#outages.add(outage);
    const heal = (): void => {
      this.#outages.delete(outage);
      this.#events.emit('healed');
    };
    return { heal, [Symbol.dispose]: heal };
  }
}
