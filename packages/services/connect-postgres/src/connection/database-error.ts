/** Tells the errors that a retry can mend from those that it cannot. */
import { RetriableError } from '@skarab/connector';

/** Lost connections, conflicts between transactions, exhausted resources, objects in use, timeouts and shutdowns. Source: PostgreSQL's appendix A. */
const RETRIABLE_STATE = /^(08(?!P01)|40|53(?!400)|55006|55P03|57|25P03)/;
const NETWORK_CODE = /^(ECONN|EHOST|ENET|EAI_|ENOTFOUND|EPIPE|ETIMEDOUT|EADDRNOTAVAIL)/;
/** The errors of `pg` itself have no code. */
const LOST_CONNECTION = /Connection terminated|timeout|not queryable|socket disconnected/i;

/** PostgreSQL has refused a login or a statement, and would refuse it again. */
export class DatabaseError extends Error {
  override readonly name = 'DatabaseError';
  /** The SQLSTATE, such as `42P01`, or the code of an error of TLS. */
  readonly code: string | undefined;

  constructor(message: string, code: string | undefined) {
    super(message);
    this.code = code;
  }
}

/** Translates an error of `pg`. `address` names the database in the message. */
export function translateError(error: unknown, address: string): RetriableError | DatabaseError {
  if (error instanceof RetriableError || error instanceof DatabaseError) return error;
  const { code, message, hint } = error as { code?: string; message: string; hint?: string };
  const text = `PostgreSQL at ${address}: ${message || code}${hint === undefined ? '' : `. ${hint}`}`;
  const isRetriable =
    code === undefined ? LOST_CONNECTION.test(message) : RETRIABLE_STATE.test(code) || NETWORK_CODE.test(code);
  return isRetriable ? new RetriableError(text) : new DatabaseError(text, code);
}
