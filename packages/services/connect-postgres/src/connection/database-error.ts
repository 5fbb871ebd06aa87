/** Classifies database errors as retriable or permanent. */
import { RetriableError } from '@skarab/connector';

/**
 * The retriable SQLSTATEs: lost connections, transaction conflicts, exhausted resources, objects in use, timeouts,
 * shutdowns, and a server that is read-only, as during a failover. Source: PostgreSQL's appendix A.
 */
const RETRIABLE_STATE = /^(08(?!P01)|40|53(?!400)|55006|55P03|57|25P03|25006)/;
const NETWORK_CODE = /^(ECONN|EHOST|ENET|EAI_|ENOTFOUND|EPIPE|ETIMEDOUT|EADDRNOTAVAIL)/;
/** Matches connection errors raised by `pg` itself, which have no error code. */
const LOST_CONNECTION = /Connection terminated|timeout|not queryable|socket disconnected/i;

/** A permanent error, such as a failed authentication or an invalid statement. */
export class DatabaseError extends Error {
  override readonly name = 'DatabaseError';
  /** The SQLSTATE, such as `42P01`, or a TLS error code. */
  readonly code: string | undefined;

  constructor(message: string, code: string | undefined) {
    super(message);
    this.code = code;
  }
}

/** A retriable error that concerns only one table, such as a lock timeout. */
export class TableBusyError extends RetriableError {}

/** Converts a `pg` error to `RetriableError` or `DatabaseError`. `address` identifies the database in the message. */
export function translateError(error: unknown, address: string): RetriableError | DatabaseError {
  if (error instanceof RetriableError || error instanceof DatabaseError) return error;
  const { code, message, hint } = error as { code?: string; message: string; hint?: string };
  const text = `PostgreSQL at ${address}: ${message || code}${hint === undefined ? '' : `. ${hint}`}`;
  const isRetriable =
    code === undefined ? LOST_CONNECTION.test(message) : RETRIABLE_STATE.test(code) || NETWORK_CODE.test(code);
  if (code === '55P03' || code === '40P01') return new TableBusyError(text);
  return isRetriable ? new RetriableError(text) : new DatabaseError(text, code);
}

/** Returns whether a query has rows, or true if the database rejects it. */
export const mayHaveRows = (result: Promise<readonly unknown[]>): Promise<boolean> =>
  result.then(
    (rows) => rows.length > 0,
    (error) => error instanceof DatabaseError || error instanceof TableBusyError || Promise.reject(error),
  );
