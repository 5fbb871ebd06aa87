/** The addresses on which a broker listens, and those that it returns to clients. */

/** Where a broker accepts clients, and which address it gives them. */
export interface TestListener {
  /** The address to bind; `0.0.0.0` accepts connections from containers and other machines. Default: 127.0.0.1. */
  readonly host?: string;
  /**
   * The host name that clients connect to, such as `host.docker.internal`. Default: `host`, or 127.0.0.1 if `host` is a
   * wildcard address.
   */
  readonly advertisedHost?: string;
  /** The TCP port to bind. Default: 0, which selects a free port. */
  readonly port?: number;
}

/** The name of the listener that the options `host`, `advertisedHost` and `port` describe. */
export const MAIN_LISTENER = 'PLAINTEXT';
const CONTROLLER_LISTENER = 'CONTROLLER';
const LOOPBACK = '127.0.0.1';
const WILDCARDS: ReadonlySet<string> = new Set(['0.0.0.0', '::', '']);

export class TestListeners {
  readonly #listeners: ReadonlyMap<string, TestListener>;
  /** The bound port of each listener. The ports stay the same after a restart. */
  readonly #boundPorts = new Map<string, number>();

  /** @throws TypeError for an invalid name. */
  constructor(main: TestListener, others: Readonly<Record<string, TestListener>> = {}) {
    const named = Object.entries(others).map(([name, listener]) => [checkedName(name), listener] as const);
    this.#listeners = new Map([[MAIN_LISTENER, main], ...named]);
  }

  /** Remembers the ports that a started broker has bound. */
  onBound(portOf: (name: string) => number): void {
    for (const name of this.#listeners.keys()) this.#boundPorts.set(name, portOf(name));
  }

  /** Returns the bound port of a listener, or its configured port before it is bound. */
  portOf(name: string): number {
    return this.#boundPorts.get(name) ?? this.#listeners.get(name)?.port ?? 0;
  }

  /**
   * Returns the address that clients of a listener connect to.
   *
   * @throws RangeError if no listener has this name.
   */
  addressOf(listener: string): string {
    const name = listener.toUpperCase();
    const found = this.#listeners.get(name);
    if (found === undefined)
      throw new RangeError(`unknown listener '${listener}'; the broker has ${[...this.#listeners.keys()].join(', ')}`);
    return address(advertisedHostOf(found), this.portOf(name));
  }

  /** Returns the Kafka configurations that define these listeners and a controller listener. */
  configs(): Readonly<Record<string, string>> {
    const urls = (hostOf: (listener: TestListener) => string): string[] =>
      [...this.#listeners].map(([name, listener]) => `${name}://${address(hostOf(listener), this.portOf(name))}`);
    const names = [...this.#listeners.keys(), CONTROLLER_LISTENER];
    return {
      listeners: [...urls(({ host = LOOPBACK }) => host), `${CONTROLLER_LISTENER}://${LOOPBACK}:0`].join(','),
      'advertised.listeners': urls(advertisedHostOf).join(','),
      'controller.listener.names': CONTROLLER_LISTENER,
      'listener.security.protocol.map': names.map((name) => `${name}:PLAINTEXT`).join(','),
    };
  }
}

/** Validates a listener name and returns it in upper case, because Kafka compares listener names in upper case. */
function checkedName(name: string): string {
  if (!/^\w+$/.test(name)) throw new TypeError(`invalid listener name '${name}'; use letters, digits and '_'`);
  const upper = name.toUpperCase();
  if (upper === MAIN_LISTENER || upper === CONTROLLER_LISTENER)
    throw new TypeError(`the listener name '${name}' is reserved; choose another one, such as 'DOCKER'`);
  return upper;
}

function advertisedHostOf({ host = LOOPBACK, advertisedHost }: TestListener): string {
  return advertisedHost ?? (WILDCARDS.has(host) ? LOOPBACK : host);
}

function address(host: string, port: number): string {
  return `${host.includes(':') ? `[${host}]` : host}:${port}`;
}
