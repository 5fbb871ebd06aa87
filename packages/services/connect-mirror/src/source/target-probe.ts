/**
 * Looks up the target cluster's round-trip time, and the configurations of the remote topics. The task falls back to
 * defaults if these lookups fail.
 */
import { partitionName } from '@skarab/base';
import type { Admin } from '@skarab/client';
import { crc32c } from '@skarab/records';
import { collectResults, createAdmin, type MirrorContext, warn } from '../clients.ts';
import { encodeJson } from '../core/formats.ts';
import { RoundTrip } from './round-trip.ts';

/** The broker's default for the topic configuration `max.message.bytes`. */
const DEFAULT_MAX_BYTES = 1_048_588;
const TIMEOUT_MS = 10_000;

export class TargetProbe {
  readonly admin: Admin;
  readonly roundTrip: RoundTrip;
  readonly #context: MirrorContext;
  readonly #topics = new Map<string, { maxBytes: number; minIsr: number; fingerprint: number }>();

  constructor(context: MirrorContext) {
    this.#context = context;
    this.admin = createAdmin(context, 'target', 'replication-task');
    this.roundTrip = new RoundTrip(context, this.admin);
  }

  maxBytesOf(topic: string): number {
    return this.#topics.get(topic)?.maxBytes ?? DEFAULT_MAX_BYTES;
  }

  /** Returns a checksum of the topic's and the connector's configuration, or undefined if it is unknown. */
  fingerprintOf(topic: string): number | undefined {
    return this.#topics.get(topic)?.fingerprint;
  }

  /** Returns why partitions of these remote topics accept no records, by the partitions' names. */
  async findUnwritable(topics: Iterable<string>): Promise<Map<string, string>> {
    const call = this.admin.describeTopics([...new Set(topics)], {
      signal: this.#context.signal,
      timeoutMs: TIMEOUT_MS,
    });
    const found = new Map<string, string>();
    for (const { name: topic, partitions } of await collectResults(call, () => {}).catch(() => []))
      for (const { partition, leader, replicas, inSyncReplicas } of partitions) {
        const name = partitionName({ topic, partition });
        if (leader === null) found.set(name, 'has no leader');
        else if (inSyncReplicas.length < Math.min(replicas.length, this.#topics.get(topic)?.minIsr ?? 1))
          found.set(name, 'has too few in-sync replicas');
      }
    return found;
  }

  /** Reads the configurations of these remote topics. Never rejects. */
  async readConfigs(topics: Iterable<string>): Promise<void> {
    const { signal, properties } = this.#context;
    const own = Object.entries(properties).filter(([name]) => !/^task\.|password|jaas|secret|\.key$/.test(name));
    const queries = [...new Set(topics)].map((name) => ({ type: 'TOPIC' as const, name }));
    try {
      const call = this.admin.describeConfigs(queries, { signal, timeoutMs: TIMEOUT_MS });
      for (const { name: topic, configs } of await collectResults(call, () => {})) {
        const values = new Map(configs.map(({ name, value }) => [name, value]));
        const fingerprint = crc32c(encodeJson([...own, ...values].sort()));
        this.#topics.set(topic, {
          maxBytes: Number(values.get('max.message.bytes') ?? DEFAULT_MAX_BYTES),
          minIsr: Number(values.get('min.insync.replicas') ?? 1),
          fingerprint,
        });
      }
    } catch (error) {
      warn(this.#context, 'cannot reach the target', error);
    }
  }
}
