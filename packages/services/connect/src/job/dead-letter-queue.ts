/** The dead letter queue (DLQ) of a sink task. Source: DeadLetterQueueReporter. */
import { messageOf, stackOf } from '@skarab/base';
import type { ConsumerRecord, HeaderValue, Producer } from '@skarab/client';
import type { SettingsOf } from '@skarab/connector';
import { codeOf, explainReplicationFactorError } from '../core/connect-error.ts';
import type { sinkConfig } from '../core/connector-config.ts';
import type { JobScope } from './job-scope.ts';
import type { Stage } from './record-stages.ts';

/**
 * Maps each error code to the Java exception class for the DLQ headers. Users filter DLQ records by that class name.
 */
const EXCEPTIONS: Readonly<Record<string, string>> = {
  DATA: 'org.apache.kafka.connect.errors.DataException',
  RETRIABLE: 'org.apache.kafka.connect.errors.RetriableException',
};
/**
 * The maximum length of the headers with the error message and the stack trace. An error may quote the whole failed
 * record, which the DLQ record already contains.
 */
const MAX_TEXT_LENGTH = 8000;

export class DeadLetterQueue {
  readonly #scope: JobScope;
  readonly #topic: string;
  readonly #hasContext: boolean;
  readonly #producer: Producer;
  #count = 0;
  /** The first produce error. It is never cleared, because no offset after a lost DLQ record may be committed. */
  #failure: Error | undefined;

  private constructor(scope: JobScope, topic: string, hasContext: boolean) {
    this.#scope = scope;
    this.#topic = topic;
    this.#hasContext = hasContext;
    const onError = ({ error }: { error: Error }): void => this.#fail(error);
    this.#producer = scope.own(scope.kafkaFor('producer', scope.clientId('dlq-producer')).producer({ onError }));
    const name = 'kafka_connect_task_error_deadletterqueue_produce_requests_total';
    scope.addMetric('counter', name, 'Records for the dead letter queue', () => this.#count);
  }

  /**
   * Opens the DLQ, and creates its topic if it is missing. Returns undefined if the connector has no DLQ.
   *
   * @throws AdminError
   */
  static async open(scope: JobScope, settings: SettingsOf<typeof sinkConfig>): Promise<DeadLetterQueue | undefined> {
    const name = settings['errors.deadletterqueue.topic.name'];
    if (name === '') return undefined;
    const replicationFactor = settings['errors.deadletterqueue.topic.replication.factor'];
    await using admin = scope.kafkaFor('admin', scope.clientId('dlq-adminclient')).admin();
    await admin
      .ensureTopic({ name, partitions: 1, replicationFactor }, { signal: scope.signal })
      .catch(explainReplicationFactorError('errors.deadletterqueue.topic.replication.factor'));
    return new DeadLetterQueue(scope, name, settings['errors.deadletterqueue.context.headers.enable']);
  }

  write(record: ConsumerRecord, stage: Stage, error: unknown): void {
    const { keyBytes: key, valueBytes: value, timestamp } = record;
    const headers = record.headers.map((header): [string, HeaderValue] => [header.key, header.value]);
    if (this.#hasContext) headers.push(...this.#context(record, stage, error));
    this.#count++;
    try {
      this.#producer.write({
        topic: this.#topic,
        key,
        value,
        headers,
        timestamp: timestamp < 0 ? undefined : timestamp,
      });
    } catch (cause) {
      this.#fail(cause);
      throw this.#failure;
    }
  }

  drained(): Promise<void> {
    return this.#producer.drained();
  }

  /**
   * Resolves when Kafka has acknowledged all DLQ records so far.
   *
   * @throws Error if one could not be written.
   */
  async flush(): Promise<void> {
    await this.#producer.flush();
    if (this.#failure !== undefined) throw this.#failure;
  }

  #fail(cause: unknown): void {
    this.#failure ??= new Error(`Cannot write to the dead letter queue ${this.#topic}`, { cause });
    this.#scope.fail(this.#failure);
  }

  #context({ topic, partition, offset }: ConsumerRecord, stage: Stage, error: unknown): [string, string][] {
    const { redact, spec } = this.#scope;
    const context = {
      topic,
      partition,
      offset,
      'connector.name': spec.job.connector,
      'task.id': spec.job.task,
      stage: stage.name,
      'class.name': stage.className,
      'exception.class.name': EXCEPTIONS[codeOf(error) ?? ''] ?? (error as Error | null)?.name ?? 'Error',
      'exception.message': redact(messageOf(error)).slice(0, MAX_TEXT_LENGTH),
      'exception.stacktrace': redact(stackOf(error)).slice(0, MAX_TEXT_LENGTH),
    };
    return Object.entries(context).map(([name, value]) => [`__connect.errors.${name}`, String(value)]);
  }
}
