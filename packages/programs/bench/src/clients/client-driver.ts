/**
 * The interface between the benchmark and a client library. Each library has a driver in `drivers/`, which runs in its
 * own process.
 */
import type { CompressionType } from '@skarab/records';

export interface DriverOptions {
  /** `host:port` of the broker. */
  readonly address: string;
  /** A topic with one partition. */
  readonly topic: string;
  readonly compression: CompressionType;
}

export type OnValue = (value: Uint8Array) => void;

/** Settings are the library's defaults, except that all producers wait for acks=all. */
export interface ClientDriver {
  /** Writes one record. Resolves when it is acknowledged. */
  send(value: string): Promise<unknown>;
  /** Writes a list of records in the library's cheapest way. Resolves when all are acknowledged. */
  sendAll(values: readonly string[]): Promise<unknown>;
  /**
   * Joins a new group and reads the topic from its beginning. Calls `onValue` for each record until `close` is called.
   */
  readRecords(onValue: OnValue): Promise<unknown>;
  /**
   * Like `readRecords`, but uses the library's batch API.
   *
   * @throws Error if the library has no batch API.
   */
  readBatches(onValue: OnValue): Promise<unknown>;
  close(): Promise<unknown>;
}

export type OpenDriver = (options: DriverOptions) => ClientDriver | Promise<ClientDriver>;

/** The libraries, by the names of their drivers. */
export const clientNames = ['skarab', 'platformatic', 'kafkajs', 'confluent'] as const;

export type ClientName = (typeof clientNames)[number];
