/**
 * Requests about several items at once, such as topics, partitions or groups. Each item has its own result or error,
 * and only items with a temporary error are retried.
 *
 * Source: org.apache.kafka.clients.admin.internals.AdminApiDriver.
 */
import { isDeepStrictEqual } from 'node:util';
import { ConfigError, getOrInsert, KafkaError, TransportError } from '@skarab/base';
import type { AdminCluster } from './admin-cluster.ts';

/** The result or the error of each item, keyed by the item's name. */
export type Outcomes<Result> = Map<string, Result | KafkaError>;

export interface ItemRequests<Item, Result> {
  readonly nameOf: (item: Item) => string;
  /** Returns, for each item, the ID of the responsible node or the error from the lookup. */
  readonly locate: (items: readonly Item[]) => Promise<readonly (number | KafkaError)[]>;
  /**
   * Clears the cached node of an item. Called before `locate` runs again after that node has failed or rejected the
   * request.
   */
  readonly forget?: (item: Item) => void;
  /** Sends one request. If it rejects, the error becomes the outcome of all its items. */
  readonly send: (nodeId: number, items: readonly Item[]) => Promise<ReadonlyMap<string, Result | KafkaError>>;
  /** Decides whether to retry an item after a retriable error. By default, every retriable error is retried. */
  readonly isTemporary?: (error: KafkaError) => boolean;
}

/**
 * An item with its cached name. With thousands of items, building and hashing the names in each step would dominate the
 * CPU time.
 */
interface Entry<Item, Result> {
  readonly name: string;
  readonly item: Item;
  outcome: Result | KafkaError | undefined;
}

/**
 * Sends each item to its node and collects the outcomes. `cluster.repeat` schedules the retries until the call times
 * out. If an item fails, the error becomes the item's outcome, and the promise still resolves.
 */
export async function outcomesOf<Item, Result>(
  cluster: Pick<AdminCluster, 'repeat' | 'untilDeadline'>,
  given: readonly Item[],
  requests: ItemRequests<Item, Result>,
): Promise<Outcomes<Result>> {
  const { nameOf, locate, forget, send, isTemporary = () => true } = requests;
  const entries = distinct<Item, Result>(given, nameOf);
  const isPending = ({ outcome }: Entry<Item, Result>): boolean =>
    outcome === undefined || (outcome instanceof KafkaError && outcome.retriable && isTemporary(outcome));

  const sendTo = async (nodeId: number, those: readonly Entry<Item, Result>[]): Promise<void> => {
    const results = await send(
      nodeId,
      those.map(({ item }) => item),
    ).catch(toKafkaError);
    for (const entry of those) {
      const result = results instanceof KafkaError ? results : results.get(entry.name);
      entry.outcome = result === undefined ? missing(entry.name) : result;
      if (isPending(entry)) forget?.(entry.item);
    }
  };

  const attempt = async (): Promise<void> => {
    const pending = entries.filter(isPending);
    const places = await locate(pending.map(({ item }) => item));
    const located = new Map<number, Entry<Item, Result>[]>();
    for (const [i, entry] of pending.entries()) {
      const place = places[i]!;
      if (place instanceof KafkaError) entry.outcome = place;
      else getOrInsert(located, place, () => []).push(entry);
    }
    await Promise.all([...located].map(([nodeId, those]) => sendTo(nodeId, those)));
    const unsettled = pending.find(isPending);
    if (unsettled !== undefined) throw unsettled.outcome;
  };

  // One item's request or backoff may outlast the call. The outcomes of the other items must not be lost with it.
  const attempts = cluster.repeat(attempt).catch(toKafkaError);
  await cluster.untilDeadline(attempts);
  if (entries.every(isPending)) await attempts;
  return new Map(entries.map(({ name, outcome }) => [name, outcome === undefined ? timedOut() : outcome]));
}

/**
 * Removes duplicate items, which brokers reject.
 *
 * @throws ConfigError if two items have the same name but different values.
 */
function distinct<Item, Result>(items: readonly Item[], nameOf: (item: Item) => string): Entry<Item, Result>[] {
  const found = new Map<string, Entry<Item, Result>>();
  for (const item of items) {
    const name = nameOf(item);
    if (found.has(name) && !isDeepStrictEqual(found.get(name)!.item, item))
      throw new ConfigError('', name, '', `${name} is listed twice, with different values; use two calls`);
    found.set(name, { name, item, outcome: undefined });
  }
  return [...found.values()];
}

/** Returns `error` if it is a `KafkaError`, and rethrows it otherwise. */
export function toKafkaError(error: unknown): KafkaError {
  if (error instanceof KafkaError) return error;
  throw error;
}

const timedOut = (): TransportError => new TransportError('TIMEOUT', 'no response in time', { retriable: true });

function missing(name: string): TransportError {
  return new TransportError('BAD_RESPONSE', `the response did not contain a result for ${name}`);
}

/**
 * Returns the results in order.
 *
 * @throws the error of the first item that failed, unwrapped.
 */
export function allResults<Result>(outcomes: Outcomes<Result>): Result[] {
  return [...outcomes.values()].map((outcome) => {
    if (outcome instanceof KafkaError) throw outcome;
    return outcome;
  });
}

/**
 * Returns the result of a request about one item.
 *
 * @throws the item's error.
 */
export function onlyResult<Result>(outcomes: Outcomes<Result>): Result {
  return allResults(outcomes)[0]!;
}
