/**
 * Passes committed metadata to publishers. A publisher's first update contains all metadata, and is sent as soon as the
 * bootstrap records exist.
 *
 * Source: org.apache.kafka.image.loader.MetadataLoader.
 */
import type { Logger } from '@skarab/base';
import type { LeaderAndEpoch } from '@skarab/raft';
import { MetadataDelta } from '../core/delta/metadata-delta.ts';
import { EMPTY_IMAGE, imageRecords, type MetadataImage } from '../core/image/metadata-image.ts';
import type { MetadataPublisher } from '../core/publisher.ts';
import type { MetadataUpdate } from '../core/state-machine.ts';

/** The publishers in the order of their installation. */
export class Publishers {
  readonly #logger: Logger;
  #image: MetadataImage = EMPTY_IMAGE;
  #leader: LeaderAndEpoch = { leaderId: null, epoch: 0 };
  #publishers: MetadataPublisher[] = [];
  #uninitialized: MetadataPublisher[] = [];

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  /** The newest published image. */
  get image(): MetadataImage {
    return this.#image;
  }

  /** Adds a publisher and sends it everything published so far. */
  install(publisher: MetadataPublisher): void {
    this.#uninitialized.push(publisher);
    this.#initialize();
  }

  /** Removes a publisher, if it is installed. */
  remove(publisher: MetadataPublisher): void {
    this.#publishers = this.#publishers.filter((known) => known !== publisher);
    this.#uninitialized = this.#uninitialized.filter((known) => known !== publisher);
  }

  /** Starts publishing with the metadata that was loaded at the start. */
  begin(image: MetadataImage): void {
    this.#image = image;
    this.#initialize();
  }

  publish({ kind, delta, image, sizeInBytes }: MetadataUpdate): void {
    this.#image = image;
    for (const publisher of this.#publishers) {
      this.#call(publisher, () => publisher.onMetadataUpdate?.(delta, image, { kind, sizeInBytes }));
    }
    this.#initialize();
  }

  publishLeader(leader: LeaderAndEpoch): void {
    this.#leader = leader;
    for (const publisher of this.#publishers) this.#call(publisher, () => publisher.onControllerChange?.(leader));
  }

  #initialize(): void {
    // The image is empty until the bootstrap records have been applied, so there is nothing to publish yet.
    if (this.#image.features.metadataVersion === null) return;
    for (const publisher of this.#uninitialized.splice(0)) {
      this.#publishers.push(publisher);
      this.#call(publisher, () => {
        if (publisher.onMetadataUpdate !== undefined) {
          publisher.onMetadataUpdate(this.#completeDelta(), this.#image, { kind: 'snapshot', sizeInBytes: 0 });
        }
        publisher.onControllerChange?.(this.#leader);
      });
    }
  }

  /** Returns the delta from the empty image to the newest one. */
  #completeDelta(): MetadataDelta {
    const delta = new MetadataDelta(EMPTY_IMAGE);
    for (const record of imageRecords(this.#image)) delta.replay(record);
    return delta;
  }

  /** Calls a publisher. Publishers must not throw, but if one does, its error must not affect the other publishers. */
  #call(publisher: MetadataPublisher, action: () => void): void {
    try {
      action();
    } catch (error) {
      this.#logger.error({ error, publisher: publisher.name }, 'metadata publisher failed');
    }
  }
}
