/**
 * Decides whether other nodes and clients can be expected to reach a started node under its advertised host names.
 *
 * A restarted pod has a new address, but DNS caches keep the old address, or the answer "no such name", for 30 s. A
 * node cannot see the caches of other machines. Its own lookups may not even reach DNS, because a pod has its own name
 * in /etc/hosts.
 *
 * So a node stores the addresses that its names resolved to. If the addresses have changed after a restart, the node
 * waits until the caches have expired. This class has no timers. Each call of `reasonToWait` starts a round of lookups,
 * unless a round is already in flight.
 */
import { Buffer } from 'node:buffer';
import { isIP } from 'node:net';
import { networkInterfaces } from 'node:os';
import { type Clock, isNewerVersion, type Logger, versionInPrefix } from '@skarab/base';
import { type AddressLookup, lookUpAddresses } from '@skarab/connections';
import type { Storage } from '@skarab/storage';

/** The machine's name resolution and network addresses. */
export interface NameService {
  readonly lookUp: AddressLookup;
  /** Returns the IP addresses of this machine. */
  readonly ownAddresses: () => readonly string[];
}

export const systemNameService: NameService = {
  lookUp: lookUpAddresses,
  ownAddresses: () => Object.values(networkInterfaces()).flatMap((each = []) => each.map(({ address }) => address)),
};

interface AdvertisedNameCheckOptions {
  /** The hosts that this node advertises. */
  readonly hosts: readonly string[];
  /** True if the cluster has no topics yet. Stale DNS entries do not matter then. */
  readonly isNewCluster: boolean;
  /** The directory in which the resolved addresses are stored for the next start. */
  readonly directory: string;
  readonly storage: Storage;
  readonly nameService: NameService;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** The file that stores the lookup results. Each line holds a host name, a space, and what that name resolved to. */
const FILE = 'advertised-addresses';
/**
 * Markers that are stored in place of a name's addresses. `ELSEWHERE` means that the name resolves to another machine,
 * and `NOWHERE` that it does not resolve.
 */
const ELSEWHERE = 'elsewhere';
const NOWHERE = 'nowhere';
/** Kubernetes caches names for 30 s, and takes a moment to publish the address of a pod. */
const CACHES_EXPIRED_MS = 35_000;
/**
 * How long to wait for a name to resolve to this machine. After this time, the name is assumed to belong to a load
 * balancer or NAT, or to resolve only for clients.
 */
const GIVE_UP_MS = 60_000;

export class AdvertisedNameCheck {
  readonly #options: AdvertisedNameCheckOptions;
  readonly #names: readonly string[];
  readonly #startedAtMs: number;
  /**
   * Maps each host name to the addresses that it had when this node last became ready. `#now` holds the results of the
   * latest lookups.
   */
  readonly #before: ReadonlyMap<string, string>;
  readonly #now = new Map<string, string>();
  #isLookingUp = false;
  #isSettled: boolean;

  constructor(options: AdvertisedNameCheckOptions) {
    this.#options = options;
    this.#names = [...new Set(options.hosts)].filter((host) => isIP(host) === 0 && host !== 'localhost');
    this.#startedAtMs = options.clock.monotonicMs();
    this.#isSettled = this.#names.length === 0;
    this.#before = this.#isSettled ? new Map() : this.#read();
  }

  /**
   * Returns why other nodes and clients may not find this node yet. Once it has returned undefined, it always returns
   * undefined.
   */
  reasonToWait(): string | undefined {
    if (this.#isSettled) return undefined;
    const reason = this.#firstReason();
    if (reason === undefined) this.#settle();
    else void this.#lookUp();
    return reason;
  }

  #firstReason(): string | undefined {
    const elapsedMs = this.#options.clock.monotonicMs() - this.#startedAtMs;
    if (elapsedMs >= GIVE_UP_MS) return undefined;
    return this.#names.map((name) => this.#reasonFor(name, elapsedMs)).find((reason) => reason !== undefined);
  }

  #reasonFor(name: string, elapsedMs: number): string | undefined {
    const resolution = this.#now.get(name);
    const before = this.#before.get(name);
    if (resolution === undefined) return `the node is looking up its name ${name}`;
    if (resolution === before) return undefined;
    const limit = `waiting for DNS until ${GIVE_UP_MS / 1000} s after the start`;
    if (resolution === NOWHERE) return `the name ${name} does not resolve yet; ${limit}`;
    if (before === undefined && this.#options.isNewCluster) return undefined;
    if (resolution === ELSEWHERE) return `the name ${name} does not resolve to this machine yet; ${limit}`;
    if (elapsedMs >= CACHES_EXPIRED_MS) return undefined;
    return `the name ${name} has the new address ${resolution}; waiting for DNS caches until ${CACHES_EXPIRED_MS / 1000} s after the start`;
  }

  /** Looks up one name at a time, because each lookup occupies a thread of Node's thread pool. */
  async #lookUp(): Promise<void> {
    if (this.#isLookingUp) return;
    this.#isLookingUp = true;
    for (const name of this.#names) this.#now.set(name, await this.#placeOf(name).catch(() => NOWHERE));
    this.#isLookingUp = false;
  }

  async #placeOf(name: string): Promise<string> {
    const { lookUp, ownAddresses } = this.#options.nameService;
    const addresses = await lookUp(name);
    const own = ownAddresses().filter((address) => addresses.includes(address));
    return own.length === 0 ? ELSEWHERE : own.sort().join(',');
  }

  #settle(): void {
    const { storage, directory, logger } = this.#options;
    this.#isSettled = true;
    const changed = [...this.#now].filter(([name, resolution]) => resolution !== this.#before.get(name));
    if (changed.length === 0) return;
    for (const [name, resolution] of changed) {
      if (resolution === ELSEWHERE || resolution === NOWHERE)
        logger.info({ name }, 'an advertised name does not resolve to this machine; readiness no longer waits for it');
    }
    const text = [...this.#now].map(([name, resolution]) => `${name} ${resolution}\n`).join('');
    storage
      .replaceFileDurably(`${directory}/${FILE}`, Buffer.from(text))
      .catch((error) => logger.warn({ error: String(error) }, `cannot write ${FILE}; the next start may wait for DNS`));
  }

  #read(): Map<string, string> {
    const { storage, directory } = this.#options;
    const text = Buffer.from(storage.readFile(`${directory}/${FILE}`) ?? []).toString();
    if (isNewerVersion('advertised-addresses', versionInPrefix(text))) return new Map();
    return new Map(Array.from(text.matchAll(/^(\S+) (\S+)$/gm), ([, name, resolution]) => [name!, resolution!]));
  }
}
