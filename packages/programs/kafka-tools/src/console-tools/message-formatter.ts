/** The interface of the formatters that print records. */
import type { ConsumerRecord } from '@skarab/client';

export interface RecordSink {
  write(chunk: string | Buffer): void;
}

export type PrintedRecord = ConsumerRecord & {
  /** The delivery count in a share group, or undefined for other consumers. */
  readonly deliveryCount?: number;
};

/** @throws StateError if the record cannot be decoded. */
export type MessageFormatter<Printed = PrintedRecord> = (record: Printed, output: RecordSink) => void;
