/**
 * Looks up the target cluster's round-trip time, maximum batch sizes and end offsets. The task falls back to defaults
 * if these lookups fail.
 */
import type { Admin } from '@skarab/client';
import { collectResults, createAdmin, type MirrorContext, warn } from '../clients.ts';
import { nameOf } from '../core/checkpoint-plan.ts';
import type { MirroredPartition } from './mirrored-partition.ts';
import { RoundTrip } from './round-trip.ts';

/** The broker's default for the topic configuration `max.message.bytes`. */
const DEFAULT_MAX_BYTES = 1_048_588;
/**
 * The upper limit on a merged batch. Five such batches in flight saturate any link, and still fit into the producer's
 * buffer.
 */
const MAX_MERGED_BYTES = 4 * 1024 * 1024;
const TIMEOUT_MS = 10_000;

export class TargetProbe {
  readonly roundTrip: RoundTrip;
  readonly #context: MirrorContext;
  readonly #admin: Admin;
  readonly #limits: { readonly signal: AbortSignal; readonly timeoutMs: number };
  readonly #maxBytes = new Map<string, number>();

  constructor(context: MirrorContext) {
    this.#context = context;
    this.#admin = createAdmin(context, 'target', 'replication-task');
    this.roundTrip = new RoundTrip(context, this.#admin);
    this.#limits = { signal: context.signal, timeoutMs: TIMEOUT_MS };
  }

  maxBytesOf(topic: string): number {
    return Math.min(this.#maxBytes.get(topic) ?? DEFAULT_MAX_BYTES, MAX_MERGED_BYTES);
  }

  /** Reads `max.message.bytes` of the remote topics, and starts measuring the round-trip time. Never rejects. */
  async start(topics: ReadonlySet<string>): Promise<void> {
    const queries = [...topics].map((name) => ({ type: 'TOPIC' as const, name, configs: ['max.message.bytes'] }));
    try {
      for (const { name, configs } of await collectResults(
        this.#admin.describeConfigs(queries, this.#limits),
        () => {},
      ))
        this.#maxBytes.set(name, Number(configs[0]?.value ?? DEFAULT_MAX_BYTES));
    } catch (error) {
      warn(this.#context, 'cannot reach the target', error);
    }
    await this.roundTrip.start();
  }

  /**
   * Returns the end offsets of the remote partitions, keyed by `topic-partition`. Partitions whose lookup fails are
   * omitted.
   */
  async fetchEndOffsets(partitions: readonly MirroredPartition[]): Promise<Map<string, number>> {
    const queries = partitions.map(({ remoteTopic, partition }) => ({ topic: remoteTopic, partition }));
    const ends = await collectResults(this.#admin.listOffsets(queries, this.#limits), () => {}).catch(() => []);
    return new Map(ends.map((end) => [nameOf(end), end.offset]));
  }

  close(): Promise<void> {
    return this.#admin.close();
  }
}
