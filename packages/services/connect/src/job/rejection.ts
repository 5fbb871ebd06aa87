/** Ends a source task after Kafka has rejected one of its records. */
import { messageOf } from '@skarab/base';
import type { Producer } from '@skarab/client';
import { RetriableError, type SourcePosition, type SourceRecord, type SourceTask } from '@skarab/connector';
import { codeOf } from '../core/connect-error.ts';
import { offsetRecord } from '../core/stored-offsets.ts';
import type { JobScope } from './job-scope.ts';

/**
 * Whether a produce error is caused by the record itself. Only these errors can be tolerated. Tolerating other errors
 * would skip every record.
 */
export const isRecordError = (error: unknown): boolean =>
  /^(MESSAGE_TOO_LARGE|RECORD_LIST_TOO_LARGE|INVALID_(RECORD|TIMESTAMP|TOPIC_EXCEPTION)|CORRUPT_MESSAGE)$/.test(
    codeOf(error) ?? '',
  );

export class Rejection {
  readonly #scope: JobScope;
  readonly #task: SourceTask;
  readonly #producer: Producer;
  #position: SourcePosition | undefined;

  constructor(scope: JobScope, task: SourceTask, producer: Producer) {
    this.#scope = scope;
    this.#task = task;
    this.#producer = producer;
  }

  /** Fails the task. If it handles rejections, the producer is closed at once, so that no later record is written. */
  fail(record: SourceRecord, error: unknown, failure: unknown = error): void {
    if (this.#position !== undefined) return;
    this.#position = isRecordError(error) ? this.#task.onRejected?.(record, error as Error) : undefined;
    if (this.#position === undefined) {
      this.#scope.fail(failure);
      return;
    }

    this.#scope.fail(new RetriableError(messageOf(error), { cause: error }));
    void this.#producer.close({ timeoutMs: 0 }).catch(() => {});
  }

  /** Stores what the task wants to remember of the rejection, if there was one. */
  async store(): Promise<void> {
    if (this.#position !== undefined)
      await this.#scope.link.writeOffsets([offsetRecord(this.#scope.spec.job.connector, this.#position)]);
  }
}
