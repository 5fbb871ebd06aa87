/**
 * Applies scripted faults to the requests that brokers receive. Inspired by librdkafka's mock cluster.
 */
import { nearest } from '@skarab/base';
import type { AnyApiHandler, RequestInterceptor } from '@skarab/broker';
import { apis, ErrorCode } from '@skarab/protocol';
import { checkFields } from '../options/known-fields.ts';
import type { ApiName, ErrorName, FaultOptions, Faults } from './faults.ts';
import { closingHandler, delayedHandler, failingHandler } from './faulty-handlers.ts';
import { matches, partsOf, type RequestFilter, type TopicNames } from './request-filter.ts';

interface Fault {
  readonly apiKey: number;
  readonly filter: RequestFilter;
  readonly inject: (handler: AnyApiHandler) => AnyApiHandler;
  readonly description: string;
  remaining: number;
}

const FILTER_FIELDS = ['topic', 'partition', 'groupId', 'clientId', 'brokerId', 'when', 'times'];

export class FaultScript implements Faults {
  readonly #nameOf: TopicNames;
  readonly #faults: Fault[] = [];

  /** `nameOf` resolves a topic ID to its name, for requests that identify topics by ID. */
  constructor(nameOf: TopicNames) {
    this.#nameOf = nameOf;
  }

  fail<Api extends ApiName>(api: Api, error: ErrorName, options: number | FaultOptions<Api> = {}): this {
    const errorCode = ErrorCode[error];
    if (errorCode === undefined) throw new TypeError(unknownName('error', error, Object.keys(ErrorCode)));
    const filter = filterOf(options);
    const parts = (request: object) => partsOf(filter, request, this.#nameOf);
    return this.#add(api, `${api} fails with ${error}`, options, (handler) =>
      failingHandler(handler, errorCode, parts),
    );
  }

  delay<Api extends ApiName>(api: Api, delayMs: number, options: number | FaultOptions<Api> = {}): this {
    return this.#add(api, `${api} is delayed by ${delayMs} ms`, options, (handler) => delayedHandler(handler, delayMs));
  }

  dropConnection<Api extends ApiName>(api: Api, options: number | FaultOptions<Api> = {}): this {
    return this.#add(api, `${api} loses its connection`, options, closingHandler);
  }

  clear(): void {
    this.#faults.length = 0;
  }

  get pending(): string[] {
    return this.#faults.map(({ description, remaining }) => `${description} (${remaining} more)`);
  }

  /** Returns the interceptor for the requests of one broker. */
  interceptorOf(brokerId: number): RequestInterceptor {
    return (handler, context, request) => {
      if (this.#faults.length === 0) return handler;
      let fault: Fault | undefined;
      try {
        fault = this.#faults.find(
          ({ apiKey, filter }) =>
            apiKey === context.apiKey && matches(filter, context, request, brokerId, this.#nameOf),
        );
      } catch (error) {
        // The filter's `when` function has thrown. Fail the request, so that the broker's logger gets the error.
        return { ...handler, handle: () => Promise.reject(error) };
      }
      if (fault === undefined) return handler;
      fault.remaining--;
      if (fault.remaining === 0) this.#faults.splice(this.#faults.indexOf(fault), 1);
      return fault.inject(handler);
    };
  }

  #add(api: ApiName, effect: string, options: number | FaultOptions<never>, inject: Fault['inject']): this {
    const info = apis.find(({ name }) => name === api);
    if (info === undefined)
      throw new TypeError(
        unknownName(
          'API',
          api,
          apis.map(({ name }) => name),
        ),
      );

    const filter = filterOf(options);
    const times = typeof options === 'number' ? options : (options.times ?? 1);
    if (!(times >= 1 && (Number.isInteger(times) || times === Number.POSITIVE_INFINITY)))
      throw new TypeError(`times must be a positive integer or Infinity, not ${times}`);

    const conditions = Object.entries(filter).filter(([, value]) => value !== undefined);
    const description = [
      effect,
      ...conditions.map(([name, value]) => (name === 'when' ? 'when …' : `${name} ${value}`)),
    ];
    this.#faults.push({ apiKey: info.key, filter, inject, description: description.join(', '), remaining: times });
    return this;
  }
}

function filterOf(options: number | FaultOptions<never>): RequestFilter {
  if (typeof options === 'number') return {};
  checkFields('the options of a fault', options, FILTER_FIELDS);
  const { times: _times, ...filter } = options;
  return filter as RequestFilter;
}

/** Returns an error text with a suggestion, if a known name is similar. */
function unknownName(kind: string, name: string, known: readonly string[]): string {
  const inLowerCase = known.map((candidate) => candidate.toLowerCase());
  const wanted = String(name).toLowerCase();
  const near = nearest(wanted, inLowerCase) ?? inLowerCase.find((candidate) => candidate.startsWith(wanted));
  const hint =
    near === undefined ? `expected one of ${known.join(', ')}` : `did you mean '${known[inLowerCase.indexOf(near)]}'?`;
  return `unknown ${kind} '${name}'; ${hint}`;
}
