/**
 * Connects a broker to the controller of its in-process cluster. The link carries the broker's calls to the controller,
 * and metadata updates to the broker.
 *
 * While the link is cut, calls fail, including those in flight, and metadata is held until `heal`. After `kill`, calls
 * in flight never settle.
 */
import { sleep } from '@skarab/base';
import type { ControllerApi, MetadataImage, MetadataPublisher } from '@skarab/metadata';
import { ApiError, ErrorCode } from '@skarab/protocol';
import { DelayLine, type Latency } from './delay-line.ts';

/** The members of `MetadataNode` that brokers use. */
export interface MetadataSource {
  readonly highWatermark: number;
  committedImage(offset: number): Promise<MetadataImage>;
  install(publisher: MetadataPublisher): void;
  remove(publisher: MetadataPublisher): void;
}

type Call = (...parameters: unknown[]) => Promise<unknown>;

export class ControllerLink {
  readonly #source: MetadataSource;
  readonly #wrappers = new Map<MetadataPublisher, MetadataPublisher>();
  readonly controller: ControllerApi;
  #state: 'up' | 'cut' | 'dead' = 'up';
  readonly #latency: Latency | undefined;
  /**
   * Delays each metadata update by the link's latency, and keeps the updates in order. Undefined if the link has no
   * latency.
   */
  readonly #metadata: DelayLine | undefined;
  /** Metadata that arrived while the link was cut. */
  #held: (() => void)[] = [];

  constructor(controller: ControllerApi, source: MetadataSource, latency?: Latency) {
    this.#source = source;
    this.#latency = latency;
    this.#metadata = latency === undefined ? undefined : new DelayLine(latency);
    this.controller = new Proxy(controller, {
      get: (target, name) => {
        const method = (target as unknown as Record<string | symbol, unknown>)[name];
        return typeof method === 'function' ? this.#through(method.bind(target) as Call) : method;
      },
    });
  }

  /** Resolves with the high watermark of the metadata log. */
  readonly committedOffset: () => Promise<number> = this.#through(
    async () => this.#source.highWatermark,
  ) as () => Promise<number>;

  /** Resolves with an image that contains all records committed below `offset`. */
  committedImage(offset: number): Promise<MetadataImage> {
    return new Promise((resolve) => {
      void this.#source.committedImage(offset).then((image) => this.#later(() => this.#deliver(() => resolve(image))));
    });
  }

  subscribe(publisher: MetadataPublisher): void {
    const wrapper: MetadataPublisher = {
      name: publisher.name,
      onMetadataUpdate: (delta, image, manifest) =>
        this.#later(() => this.#deliver(() => publisher.onMetadataUpdate?.(delta, image, manifest))),
    };
    this.#wrappers.set(publisher, wrapper);
    this.#source.install(wrapper);
  }

  unsubscribe(publisher: MetadataPublisher): void {
    const wrapper = this.#wrappers.get(publisher);
    if (wrapper !== undefined) this.#source.remove(wrapper);
    this.#wrappers.delete(publisher);
  }

  cut(): void {
    if (this.#state === 'up') this.#state = 'cut';
  }

  heal(): void {
    if (this.#state !== 'cut') return;
    this.#state = 'up';
    for (const deliver of this.#held.splice(0)) deliver();
  }

  kill(): void {
    this.#state = 'dead';
    this.#held = [];
  }

  #later(deliver: () => void): void {
    if (this.#metadata === undefined) deliver();
    else this.#metadata.send(deliver);
  }

  async #delay(): Promise<void> {
    const latency = this.#latency;
    if (latency !== undefined) await sleep(latency.clock, latency.latencyMs());
  }

  #deliver(update: () => void): void {
    if (this.#state === 'up') update();
    else if (this.#state === 'cut') this.#held.push(update);
  }

  #through(method: Call): Call {
    return async (...parameters) => {
      this.#assertUp();
      await this.#delay();
      const result = await method(...parameters);
      await this.#delay();
      if (this.#state === 'dead') return new Promise(() => {});
      this.#assertUp();
      return result;
    };
  }

  #assertUp(): void {
    if (this.#state === 'cut') throw new ApiError(ErrorCode.NETWORK_EXCEPTION, 'controller unreachable');
  }
}
