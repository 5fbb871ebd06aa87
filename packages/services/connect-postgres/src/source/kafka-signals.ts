/**
 * Reads signals from partition 0 of the signal topic, one at a time. A signal's consumer offset is committed only after
 * its effect is in a stored source offset.
 */
import { withoutPrefix } from '@skarab/connector';
import type { Tuple } from '../core/pgoutput.ts';
import { parseKafkaSignal } from '../core/signal.ts';
import type { TaskDependencies } from './task-dependencies.ts';
import { Wakeup } from './wakeup.ts';

const COMMIT_TIMEOUT_MS = 5000;

export class KafkaSignals {
  /** The signal that is waiting to be handled, and the offset that follows its record in the signal topic. */
  next: { readonly row: Tuple; readonly offset: number } | undefined;
  readonly #dependencies: TaskDependencies;
  readonly #partition: { readonly topic: string; readonly partition: number };
  readonly #consumer;
  readonly #taken = new Wakeup();

  /**
   * Starts the consumer.
   *
   * @throws ConfigError for an invalid consumer property.
   */
  constructor(dependencies: TaskDependencies, onSignal: () => void, onError: (error: Error) => void) {
    const { settings, properties, kafka } = dependencies.context;
    this.#dependencies = dependencies;
    this.#partition = { topic: settings['signal.kafka.topic'] || `${settings['topic.prefix']}-signal`, partition: 0 };
    this.#consumer = kafka({
      'bootstrap.servers': settings['signal.kafka.bootstrap.servers'] ?? '',
      'group.id': settings['signal.kafka.groupId'],
      'auto.offset.reset': 'earliest',
      ...withoutPrefix(properties, 'signal.consumer.'),
      'enable.auto.commit': 'false',
    }).consumer();
    const offset = dependencies.queue.signalOffset;
    this.#consumer.assign([{ ...this.#partition, ...(offset !== undefined && { offset }) }]);
    void this.#read(onSignal).catch(onError);
  }

  /** Marks the current signal as handled, so that the next one can be read. */
  release(): void {
    this.next = undefined;
    this.#taken.notify();
  }

  /** Commits the consumer offset, and returns whether that succeeded. Never rejects. */
  commit(offset: number): Promise<boolean> {
    return this.#consumer.commit([{ ...this.#partition, offset }], { timeoutMs: COMMIT_TIMEOUT_MS }).then(
      () => true,
      (error: Error) => {
        this.#dependencies.context.logger.warn(
          this.#partition,
          `the offset of the signals was not committed: ${error.message}`,
        );
        return false;
      },
    );
  }

  async close(): Promise<void> {
    this.release();
    await this.#consumer.close({ timeoutMs: 0 });
  }

  async #read(onSignal: () => void): Promise<void> {
    for await (const { key, value, offset } of this.#consumer) {
      // Skip the signals of other connectors that share this topic. The record key names the connector's
      // `topic.prefix`.
      if (String(key) !== this.#dependencies.context.settings['topic.prefix']) continue;
      this.next = { row: parseKafkaSignal(String(value)), offset: offset + 1 };
      onSignal();
      await this.#taken.wait();
    }
  }
}
