/**
 * The simulated bucket for tiered storage. Each process has its own client. Pausing or killing a process also pauses or
 * kills its requests.
 */
import type { Clock, Random } from '@skarab/base';
import type { Dialer } from '@skarab/connections';
import type { ObjectStore } from '@skarab/object-store';
import { FaultyObjectStore, MemoryObjectStore } from '@skarab/object-store/testing';
import { Changes } from './changes.ts';
import type { Step } from './sim-process.ts';

type Faults = Pick<FaultyObjectStore, 'probabilities' | 'hasVanished'>;

/** Called at each step of a node. If it returns a promise, the node's process waits until that promise resolves. */
type StepWatcher = (node: number, step: Step) => Promise<void> | undefined;

const NO_FAULTS: Faults = { probabilities: {}, hasVanished: false };
const SPEED = { delayMs: 8, bytesPerMs: 200, slowMs: 1200 };
const TIMEOUT_MS = 2000;
const METADATA_APPEND = /^Produce of __remote_log_metadata/;

export class SimBucket {
  readonly memory = new MemoryObjectStore();
  /**
   * Called before and after each change of the bucket and each append to the metadata topic. Set it before the nodes
   * connect to each other.
   */
  onStep: StepWatcher | undefined;
  /** The number of requests that have deleted an object. */
  deletions = 0;
  readonly #random: Random;
  readonly #clients = new Map<number, FaultyObjectStore>();
  /** The node that has written each object, and whether its process has died since. */
  readonly #writers = new Map<string, { readonly node: number; isDead: boolean }>();
  /** The nodes that have tried to delete objects of each segment. */
  readonly #deleters = new Map<string, Set<number>>();
  /** The keys that were still being written when another node deleted their segment. */
  readonly #late = new Set<string>();
  #abandoned = new Set<string>();
  #faults = NO_FAULTS;

  constructor(random: Random) {
    this.#random = random;
  }

  setFaults(faults: Partial<Faults>): void {
    this.#faults = { ...NO_FAULTS, ...faults };
    for (const client of this.#clients.values()) Object.assign(client, this.#faults);
  }

  heal(): void {
    this.setFaults({});
  }

  /** Returns the store and the dialer of a node's new process. */
  clientOf(node: number, clock: Clock, dialer: Dialer): { objectStore: ObjectStore; dialer: Dialer } {
    const client = new FaultyObjectStore({ clock, random: this.#random, memory: this.memory, timeoutMs: TIMEOUT_MS });
    this.#clients.set(node, Object.assign(client, SPEED, this.#faults));
    return { objectStore: this.#watchedStore(node, client), dialer: this.#watchedDialer(node, dialer) };
  }

  onDeath(node: number): void {
    for (const writer of this.#writers.values()) if (writer.node === node) writer.isDead = true;
  }

  /**
   * Marks all current objects as abandoned, so that no broker is expected to delete them. Call this when the only
   * broker that has seen the topics' deletion dies before recording it.
   */
  abandonObjects(): void {
    this.#abandoned = new Set(this.memory.objects.keys());
  }

  /**
   * Returns true if no broker can know that the object should be deleted. There are two such cases:
   *
   * - The object was abandoned (see `abandonObjects`).
   * - A former leader wrote the object after the new leader had deleted the segment. The former leader then died.
   */
  isForgotten(key: string): boolean {
    return this.#abandoned.has(key) || (this.#late.has(key) && this.#writers.get(key)!.isDead);
  }

  #watchedStore(node: number, client: FaultyObjectStore): ObjectStore {
    const step = async <Result>(change: string, request: () => Promise<Result>): Promise<Result> => {
      await this.onStep?.(node, { change, isDone: false });
      const result = await request();
      await this.onStep?.(node, { change, isDone: true });
      return result;
    };

    const write = <Result>(key: string, request: () => Promise<Result>): Promise<Result> => {
      this.#writers.set(key, { node, isDead: false });
      const look = (): void => {
        if (
          this.#deleters
            .get(segmentOf(key))
            ?.values()
            .some((other) => other !== node)
        )
          this.#late.add(key);
      };
      return step(`write ${key}`, () => {
        look();
        return request().finally(look);
      });
    };

    const withStep = async function* (key: string, pieces: AsyncIterable<Uint8Array>, bucket: SimBucket) {
      yield* pieces;
      await bucket.onStep?.(node, { change: `complete the upload of ${key}`, isDone: false });
    };

    return {
      get: (...request) => client.get(...request),
      describe: (...request) => client.describe(...request),
      read: (...request) => client.read(...request),
      list: (...request) => client.list(...request),
      close: () => client.close(),
      put: (key, parts, options) => write(key, () => client.put(key, parts, options)),
      upload: (key, pieces, signal) => write(key, () => client.upload(key, withStep(key, pieces, this), signal)),
      delete: (key, signal) =>
        step(`delete ${key}`, () => {
          this.#deleters.set(segmentOf(key), new Set(this.#deleters.get(segmentOf(key))).add(node));
          return client.delete(key, signal).finally(() => this.deletions++);
        }),
    };
  }

  /**
   * Returns a dialer that reports appends to the metadata topic as steps. While the process waits at such a step, the
   * connection delivers nothing in the direction of that step.
   */
  #watchedDialer(node: number, dialer: Dialer): Dialer {
    return {
      dial: (address, events) => {
        const { onStep } = this;
        if (onStep === undefined) return dialer.dial(address, events);
        const changes = new Changes();

        const gate = (isDone: boolean) => {
          let waiting: Promise<void> | undefined;
          return (found: Iterable<string>, pass: () => void): void => {
            for (const change of found)
              if (METADATA_APPEND.test(change)) waiting = onStep(node, { change, isDone }) ?? waiting;
            if (waiting === undefined) pass();
            else waiting = waiting.then(pass);
          };
        };

        const sending = gate(false);
        const receiving = gate(true);
        const wire = dialer.dial(address, {
          onOpen: () => events.onOpen(),
          onClosed: (...cause) => events.onClosed(...cause),
          onBytes: (bytes, length) => {
            const copy = bytes.slice(0, length);
            receiving(changes.inResponses(copy), () => events.onBytes(copy, length));
          },
        });

        return {
          write: (chunks, onWritten) => sending(changes.inRequests(chunks), () => wire.write(chunks, onWritten)),
          close: () => wire.close(),
        };
      },
    };
  }
}

/** Returns the key prefix that all objects of a segment have in common. */
export const segmentOf = (key: string): string => key.slice(0, key.lastIndexOf('.'));
