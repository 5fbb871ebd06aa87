/**
 * Ends the application if one of its changelogs is deleted while it runs (KAFKA-10357).
 *
 * A changelog that was deleted while the application was stopped means a reset, and the local state is then dropped. No
 * reset is possible while it runs. Suppose that a count is 500 at input offset 900, and the changelog is deleted and
 * created again. A task that dropped its disk would count on from 0 at offset 900, and nobody would notice.
 *
 * So the member remembers the topic ID of each changelog, and fails if it changes. It also notes the new ID on its
 * disk, because a supervisor will restart the process. A reset deletes the changelog once more, which makes that note
 * void.
 */
import { KafkaError, type Timer, type Uuid } from '@skarab/base';
import type { ClientContext } from '@skarab/client/internal';
import { ErrorCode, metadataApi, newMetadataRequest, newMetadataRequestTopic } from '@skarab/protocol';
import type { Engine } from '../engines/engine.ts';

const CHECK_MS = 10_000;

/** The note is an empty database with this name. */
const noteOf = (topicId: Uuid): string => `recreated-${topicId}`;

export class ChangelogGuard {
  readonly #context: ClientContext;
  readonly #engine: Engine;
  readonly #fail: (error: unknown) => void;
  readonly #known = new Map<string, Uuid>();
  readonly #notes: Promise<string[]>;
  #noted: Promise<void> | undefined;
  #timer: Timer | undefined;
  #isClosed = false;

  constructor(context: ClientContext, engine: Engine, fail: (error: unknown) => void) {
    this.#context = context;
    this.#engine = engine;
    this.#fail = fail;
    this.#notes = engine.list();
  }

  /**
   * Checks the ID that a changelog has now.
   *
   * @throws KafkaError with the code CHANGELOG_DELETED.
   */
  async check(topic: string, topicId: Uuid): Promise<void> {
    const isNoted = (await this.#notes).includes(noteOf(topicId));
    if (!isNoted && (this.#known.get(topic) ?? topicId) === topicId) {
      this.#known.set(topic, topicId);
      this.#watch();
      return;
    }

    this.#noted ??= this.#engine.open(noteOf(topicId), []).then((note) => note.close());
    await this.#noted;
    const advice = 'reset the application, or delete the state directories to go on with empty state';
    const text = `${topic} was deleted while the application was running, so the local state is the only copy (${advice})`;
    throw new KafkaError('CHANGELOG_DELETED', text);
  }

  /**
   * Requests the IDs of changelogs, because cached metadata may be stale, and checks them.
   *
   * @throws KafkaError with the code CHANGELOG_DELETED, or a retriable one if a changelog is missing.
   */
  async verify(names: readonly string[]): Promise<void> {
    const request = newMetadataRequest({
      topics: names.map((name) => newMetadataRequestTopic({ name })),
      allowAutoTopicCreation: false,
    });
    const { topics } = await this.#context.cluster.sendToAny(metadataApi, request);
    for (const { name, topicId, errorCode } of topics)
      if (errorCode === ErrorCode.NONE) await this.check(name!, topicId);
    const missing = topics.find(({ errorCode }) => errorCode !== ErrorCode.NONE);
    if (missing !== undefined)
      throw new KafkaError('UNKNOWN_TOPIC_OR_PARTITION', `${missing.name} is missing`, { retriable: true });
  }

  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
  }

  /** Checks regularly, because a running task does not read its changelog, and its producer would just write on. */
  #watch(): void {
    if (this.#isClosed) return;
    this.#timer ??= this.#context.clock.after(CHECK_MS, () => {
      this.#timer = undefined;
      this.#watch();
      this.verify([...this.#known.keys()]).catch((error: KafkaError) => {
        if (error.code === 'CHANGELOG_DELETED') this.#fail(error);
      });
    });
  }
}
