/** Converts the outcomes of an admin call into its results or an `AdminError`. */
import { KafkaError } from '@skarab/base';
import { ClientError, clientError } from '../client-error.ts';
import type { Outcomes } from './outcomes.ts';

/**
 * The error of a call about several items, such as topics, when at least one item has failed. The changes to the other
 * items have taken effect. `code` is the code of the first failure.
 */
export class AdminError extends ClientError {
  /**
   * The error of each failed item, keyed by the name of the topic, group or partition, such as `orders` or `orders-0`.
   */
  readonly failures: ReadonlyMap<string, ClientError>;
  /** The results of the items that succeeded. */
  readonly results: readonly unknown[];

  /**
   * Takes the code and the cause from the first of `failures`, which must not be empty. The error is retriable if all
   * failures are.
   */
  constructor(failures: ReadonlyMap<string, ClientError>, results: readonly unknown[]) {
    const [first] = failures.values() as Iterable<ClientError>;
    const { code, message, cause } = first!;
    const total = failures.size + results.length;
    const text = total === 1 ? message : `${failures.size} of ${total} failed; the first: ${message}`;
    super(code, text, { retriable: [...failures.values()].every(({ retriable }) => retriable), cause });
    this.failures = failures;
    this.results = results;
  }
}

/**
 * Returns the results in order. `what` is the prefix of each error message, such as `cannot delete topic`.
 *
 * @throws AdminError if any item has failed.
 */
export function resultsOf<Result>(what: string, outcomes: Outcomes<Result>): Result[] {
  const failures = new Map<string, ClientError>();
  const results: Result[] = [];
  for (const [name, outcome] of outcomes)
    if (outcome instanceof KafkaError) failures.set(name, clientError(`${what} ${name}`, outcome));
    else results.push(outcome);
  if (failures.size > 0) throw new AdminError(failures, results);
  return results;
}
