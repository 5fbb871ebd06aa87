/** Converts errors into an HTTP status, a message, and advice for the user. */
import { KafkaError } from '@skarab/base';
import { AdminError } from '@skarab/client';
import { HttpError, type HttpResponse, json } from '@skarab/http';
import { RegistryError } from '@skarab/serde';
import type { Failure } from '../api/common.ts';
import { type Reading, type Readings, Unknown } from '../core/reading.ts';

export class ConsoleError extends HttpError {
  readonly advice: string | undefined;

  constructor(status: number, message: string, advice?: string) {
    super(status, message);
    this.advice = advice;
  }
}

/** The HTTP status and advice for Kafka error codes. The first pattern that matches applies. */
const KAFKA_CODES: readonly (readonly [RegExp, number, string?])[] = [
  [/AUTHORIZATION_FAILED/, 403, 'Ask the cluster administrators for an ACL that allows this.'],
  [
    /AUTHENTICATION|SASL/,
    403,
    'This cluster has rejected the credentials. Log in again, or check user.mechanism of the console.',
  ],
  [/^SECURITY_DISABLED/, 409, 'This cluster checks no ACLs. Set authorizer.class.name on its nodes to use them.'],
  [/^UNKNOWN_TOPIC|NOT_FOUND$/, 404, 'It may have been deleted. Go back to the list.'],
  [/^NON_EMPTY_GROUP|^UNKNOWN_MEMBER_ID|^GROUP_SUBSCRIBED/, 409, 'Stop the members of the group first.'],
  [/ALREADY_EXISTS/, 409, 'Choose another name.'],
];

/** JVM Kafka's refusals contain a dump of the request and its session. */
const messageOf = ({ message }: KafkaError): string => message.replace(/Request Request\(.*\) needs/s, 'This needs');

/**
 * Converts a Kafka or registry error into a `ConsoleError` that the user may see. Any other error is returned
 * unchanged.
 */
export function toConsoleError(error: unknown): unknown {
  if (error instanceof HttpError || !(error instanceof KafkaError)) return error;
  if (error instanceof RegistryError)
    return error.status === 404 || error.status === 409 || error.status === 422
      ? new ConsoleError(error.status, error.message)
      : new ConsoleError(502, error.message, 'Check that the registry runs, and schema.registry.url of the console.');
  const [, status, advice] = KAFKA_CODES.find(([pattern]) => pattern.test(error.code)) ?? [];
  if (status !== undefined) return new ConsoleError(status, messageOf(error), advice);
  if (error.retriable)
    return new ConsoleError(503, error.message, 'Check that the brokers run and that the console reaches them.');
  return new ConsoleError(400, error.message);
}

export const failureOf = (error: HttpError): Failure => ({
  message: error.message,
  advice: error instanceof ConsoleError ? error.advice : undefined,
});

export const renderError = (error: HttpError): HttpResponse => json(error.status, failureOf(error));

/**
 * Resolves with the successful results of a batched Admin call. A list must not fail because one of its rows is
 * forbidden or has just been deleted.
 */
export function partialResults<Result>(call: Promise<Result[]>): Promise<readonly Result[]> {
  return call.catch((error: unknown) => {
    if (error instanceof AdminError && error.code !== 'AUTHENTICATION') return error.results as readonly Result[];
    throw error;
  });
}

/**
 * Resolves with undefined if Kafka rejects the call or does not respond. Use it for data without which a page is still
 * useful.
 */
export function unlessKafkaError<Result>(call: Promise<Result>): Promise<Result | undefined> {
  return call.catch((error: unknown) => {
    if (!(error instanceof KafkaError)) throw error;
    return undefined;
  });
}

const NO_RESULT = new Unknown('Kafka has returned no result');

/** @throws `error` unless it comes from Kafka. Rejected credentials also fail the whole request. */
function toUnknown(error: unknown): Unknown {
  if (!(error instanceof KafkaError) || error.code === 'AUTHENTICATION') throw error;
  return new Unknown(messageOf(error), error.code);
}

/** Like `unlessKafkaError`, but keeps the reason. */
export const read = <Value>(call: Promise<Value>): Promise<Reading<Value>> => call.catch(toUnknown);

/** Like `partialResults`, but also returns why each of the other items has failed, by its name in the `AdminError`. */
export async function readAll<Item>(call: Promise<Item[]>) {
  try {
    return { results: await call, failures: new Map<string, Unknown>() };
  } catch (error) {
    if (!(error instanceof AdminError) || error.code === 'AUTHENTICATION') throw error;
    const failures = new Map(error.failures.entries().map(([name, failure]) => [name, toUnknown(failure)]));
    return { results: error.results as Item[], failures };
  }
}

/** Like `readAll`, but if the whole call fails, every item is unknown. `keyOf` returns an item's name. */
export async function readEach<Item>(call: Promise<Item[]>, keyOf: (item: Item) => string): Promise<Readings<Item>> {
  const all = await read(readAll(call));
  if (all instanceof Unknown) return () => all;
  const readings: Map<string, Reading<Item>> = all.failures;
  for (const item of all.results) readings.set(keyOf(item), item);
  return (name) => readings.get(name) ?? NO_RESULT;
}
