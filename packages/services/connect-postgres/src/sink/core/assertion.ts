/**
 * Lets a statement abort its transaction with a message. Plain SQL cannot raise an error, so the statement casts the
 * message to an integer. This saves a round trip, and needs no procedural language.
 */
import { quoteLiteral } from '../../connection/sql.ts';

const START = '<<skarab ';
const END = ' skarab>>';

/** Returns a SELECT that fails with `message` unless `rows`, a FROM clause, has exactly `count` rows. */
export function assertCount(rows: string, count: number, message: string): string {
  // The count is part of the expression, because the planner would evaluate a constant one at once.
  return `select (${quoteLiteral(START + message + END)} || count(*))::int from ${rows} having count(*) <> ${count}`;
}

/** Returns the message of the assertion that has caused a database error, if any. */
export function failedAssertion({ message }: Error): string | undefined {
  const start = message.indexOf(START);
  const end = message.lastIndexOf(END);
  return start < 0 || end < 0 ? undefined : message.slice(start + START.length, end);
}
