/** The interface through which clients create spans and propagate the trace context in record headers. */
import type { ConsumerRecord } from '../core/consumer/consumer-record.ts';
import type { AnyRecord, RecordMetadata } from '../producer/producer-record.ts';

/** The hooks through which clients create spans. `openTelemetry` returns an implementation. */
export interface Tracing {
  /**
   * Adds headers with the trace context to the record, and passes it to `send`. The span ends when the promise settles.
   */
  send(record: AnyRecord, send: (record: AnyRecord) => Promise<RecordMetadata>): Promise<RecordMetadata>;
  /**
   * Returns the record with headers that carry the trace context. The span ends at once, because nothing waits for the
   * outcome.
   */
  write(record: AnyRecord): AnyRecord;
  /**
   * Called when the application has received these records of one partition. `startMs` is when it began to wait, in
   * milliseconds since the epoch.
   */
  received(records: readonly ConsumerRecord<unknown, unknown>[], groupId: string | undefined, startMs: number): void;
  /**
   * Calls `handler` in the record's trace context, in a span that ends when the handler has finished. `forEach` calls
   * its handler through this method.
   */
  process<Result>(record: ConsumerRecord<unknown, unknown>, handler: () => Result, groupId?: string): Result;
}
