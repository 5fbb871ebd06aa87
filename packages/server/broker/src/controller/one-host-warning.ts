/**
 * Warns about partitions that have several replicas on one host. The active controller logs the warning when it becomes
 * active, and again when more such partitions appear.
 */
import { type Clock, type Logger, listed, type Timer } from '@skarab/base';
import {
  hostsOf,
  type MetadataDelta,
  type MetadataImage,
  type MetadataPublisher,
  partitionsOnOneHost,
} from '@skarab/metadata';

interface OneHostWarningOptions {
  readonly image: () => MetadataImage;
  /** Whether this node is the active controller. */
  readonly isActive: () => boolean;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Changes are collected for this long and then checked together, because each check scans all partitions. */
const COLLECT_MS = 1000;

export class OneHostWarning implements MetadataPublisher {
  readonly name = 'one-host-warning';
  readonly #options: OneHostWarningOptions;
  #reported: ReadonlySet<string> = new Set();
  #hasSharedHosts = false;
  #timer: Timer | undefined;

  constructor(options: OneHostWarningOptions) {
    this.#options = options;
  }

  onMetadataUpdate({ cluster, topics }: MetadataDelta, image: MetadataImage): void {
    if (cluster !== null) this.#hasSharedHosts = hostsOf(image).size > 0;
    if (cluster !== null || topics !== null) this.#checkSoon();
  }

  onControllerChange(): void {
    this.#reported = new Set();
    this.#checkSoon();
  }

  stop(): void {
    this.#timer?.cancel();
  }

  #checkSoon(): void {
    if (this.#hasSharedHosts) this.#timer ??= this.#options.clock.after(COLLECT_MS, () => this.#check());
  }

  #check(): void {
    const { image, isActive, logger } = this.#options;
    this.#timer = undefined;
    const partitions = isActive() ? partitionsOnOneHost(image()) : [];
    if (partitions.some((name) => !this.#reported.has(name))) {
      logger.warn(
        { count: partitions.length, partitions: listed(partitions) },
        'these partitions have several replicas on one host, which fail together: move one to another host with kafka-reassign-partitions.sh',
      );
    }
    this.#reported = new Set(partitions);
  }
}
