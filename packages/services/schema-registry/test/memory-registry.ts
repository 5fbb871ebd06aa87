/** A registry without a server and without Kafka: its records are in a list. */
import type { Steps } from '@skarab/base';
import { RouteTable } from '@skarab/http';
import { ApiCall } from '../src/core/api/api-call.ts';
import { RawText, toSteps } from '../src/core/api/endpoint.ts';
import { endpoints } from '../src/core/api/endpoints.ts';
import { checkAccess, fullAccess, type SubjectAccess } from '../src/core/api/subject-access.ts';
import { decodeRecord, type EncodedRecord, encodeRecord } from '../src/core/registry-record.ts';
import { RegistryState } from '../src/core/registry-state.ts';
import { RestError } from '../src/core/rest-error.ts';
import { SchemaParser } from '../src/core/schema-parser.ts';

/** The timestamp that every record gets. */
export const TIMESTAMP_MS = 1000;

export class MemoryRegistry {
  /** What the caller of `call` may do. */
  access: SubjectAccess = fullAccess;
  /** How often the calls have yielded. */
  turns = 0;
  onTurn = (): void => {};
  readonly records: EncodedRecord[] = [];
  readonly #state = new RegistryState();
  readonly #parser = new SchemaParser(this.#state);
  readonly #routes = new RouteTable(endpoints);

  constructor(records: readonly EncodedRecord[] = []) {
    for (const record of records) this.#append(record);
  }

  /** Returns the body of the response, or `ERROR_CODE MESSAGE`. */
  call(request: string, body?: object): unknown {
    const [method = '', url = ''] = request.split(' ');
    const { pathname, searchParams } = new URL(url, 'http://registry');
    const { route, params } = this.#routes.find(method, pathname);
    const clusters = { kafka: 'kafka-id', registry: 'schema-registry' };
    const dependencies = { state: this.#state, parser: this.#parser, clusters };
    const call = new ApiCall(route, { params, query: searchParams, body }, this.#state, this.access);

    try {
      checkAccess(route, call);
      const decision = this.#finish(toSteps(route.write?.(dependencies, call)));
      const { records, result } = decision ?? {
        records: [],
        result: this.#finish(toSteps(route.read?.(dependencies, call))),
      };
      for (const record of records) this.#append(encodeRecord(record));
      return result instanceof RawText ? result.text : JSON.parse(JSON.stringify(result ?? ''));
    } catch (error) {
      if (error instanceof RestError) return `${error.errorCode} ${error.message}`;
      throw error;
    }
  }

  #finish<Result>(work: Steps<Result>): Result {
    for (let step = work.next(); ; step = work.next()) {
      if (step.done) return step.value;
      this.turns++;
      this.onTurn();
    }
  }

  #append(record: EncodedRecord): void {
    this.records.push(record);
    this.#state.apply(decodeRecord(record.key, record.value)!, TIMESTAMP_MS);
  }
}
