/**
 * Checks the topics and partitions that the options `route` and `partition` choose.
 *
 * The producer would wait a minute for one that does not exist, and then fail without naming the record. So the first
 * record for a target starts a check. If the target is missing, the transaction is aborted, and in the next attempt its
 * records are rejected when they are sent.
 */
import { KafkaError } from '@skarab/base';
import type { MemberDependencies } from './member-dependencies.ts';

/** How long to wait for a topic's metadata. This gives brokers time to auto-create the topic. */
const TIMEOUT_MS = 3000;
/** A missing target is checked again at this interval while it gets records, in case it has been created. */
const RECHECK_MS = 10_000;
const MAX_TARGETS = 100_000;

interface Target {
  error: KafkaError | undefined;
  checkedAtMs: number;
}

export class RoutedTargets {
  readonly #dependencies: MemberDependencies;
  readonly #targets = new Map<string, Target>();
  readonly #checks = new Set<Promise<void>>();

  constructor(dependencies: MemberDependencies) {
    this.#dependencies = dependencies;
  }

  /** Whether a record has been sent to a target that may turn out to be missing. */
  get isChecking(): boolean {
    return this.#checks.size > 0;
  }

  /** Resolves once `isChecking` is false. Never rejects. */
  async checked(): Promise<void> {
    await Promise.all(this.#checks);
  }

  /** Returns an error if the target is known to be missing or forbidden. */
  errorOf(topic: string, partition: number | undefined): KafkaError | undefined {
    const name = `${topic} ${partition ?? 0}`;
    const known = this.#targets.get(name);
    if (known !== undefined && known.error === undefined) return undefined;

    const nowMs = this.#dependencies.context.clock.monotonicMs();
    const target = known ?? { error: undefined, checkedAtMs: nowMs };
    if (known === undefined) {
      if (this.#targets.size >= MAX_TARGETS) this.#targets.clear();
      this.#targets.set(name, target);
      const check = this.#check(target, topic, partition ?? 0).then(() => {
        this.#checks.delete(check);
        if (target.error !== undefined) this.#dependencies.interrupt(target.error);
      });
      this.#checks.add(check);
    } else if (nowMs - known.checkedAtMs >= RECHECK_MS) {
      known.checkedAtMs = nowMs;
      void this.#check(known, topic, partition ?? 0);
    }
    return target.error;
  }

  async #check(target: Target, topic: string, partition: number): Promise<void> {
    const { cluster } = this.#dependencies.context;
    const reject = (code: string, why: string): void => {
      target.error = new KafkaError(code, `cannot write to ${topic}: ${why}`);
    };

    try {
      await cluster.leaderOf(topic, partition, TIMEOUT_MS);
      target.error = undefined;
    } catch (error) {
      const { code } = error as KafkaError;
      const count = cluster.metadata.partitionCountOf(topic);
      if (code === 'TOPIC_AUTHORIZATION_FAILED') reject(code, 'the principal needs an ACL for it');
      else if (code === 'UNKNOWN_TOPIC_OR_PARTITION')
        reject(code, 'the topic does not exist; create it, or check route');
      else if (code === 'LEADER_NOT_AVAILABLE' && count > 0 && partition >= count)
        reject('UNKNOWN_TOPIC_OR_PARTITION', `it has no partition ${partition}; check the option partition`);
    }
  }
}
