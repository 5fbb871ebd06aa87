/**
 * Ends the application if one of its changelogs is deleted while it runs (KAFKA-10357).
 *
 * Suppose that a count is 500 at input offset 900, and the changelog is deleted and created again. A task that dropped
 * its disk would count on from 0 at offset 900, and nobody would notice. So the member remembers the topic ID of each
 * changelog, and fails if it changes. The next process learns of that from the offsets; see changelog-stamps.ts.
 */
import { type Clock, KafkaError, sleep, type Uuid } from '@skarab/base';
import type { TopicInspector } from './topic-inspector.ts';

const CHECK_MS = 10_000;

export class ChangelogGuard {
  readonly #topics: TopicInspector;
  readonly #known = new Map<string, Uuid>();

  constructor(topics: TopicInspector) {
    this.#topics = topics;
  }

  /**
   * Checks the ID that a changelog has now.
   *
   * @throws KafkaError with the code CHANGELOG_DELETED.
   */
  check(topic: string, topicId: Uuid): void {
    if ((this.#known.get(topic) ?? topicId) === topicId) {
      this.#known.set(topic, topicId);
      return;
    }
    const advice = "reset the application, or start it with tolerate: ['CHANGELOG_DELETED'] to go on with empty state";
    const text = `${topic} was deleted while the application was running, so the local state is the only copy (${advice})`;
    throw new KafkaError('CHANGELOG_DELETED', text);
  }

  /**
   * Requests the IDs of changelogs, checks them, and returns them.
   *
   * @throws KafkaError with the code CHANGELOG_DELETED, or a retriable one if a changelog is missing.
   */
  async verify(names: readonly string[]): Promise<ReadonlyMap<string, Uuid>> {
    for (const [name, { topicId }] of await this.#topics.describeAll(names)) this.check(name, topicId);
    return this.#known;
  }

  /**
   * Checks until the signal aborts, because a running task does not read its changelog, and its producer would just
   * write on.
   *
   * @throws KafkaError with the code CHANGELOG_DELETED.
   */
  async watch(clock: Clock, signal: AbortSignal): Promise<void> {
    while (this.#known.size > 0 && !signal.aborted) {
      await sleep(clock, CHECK_MS, signal);
      const found = signal.aborted ? [] : await this.#topics.describe([...this.#known.keys()]).catch(() => []);
      for (const [name, { topicId }] of found) this.check(name, topicId);
    }
  }
}
