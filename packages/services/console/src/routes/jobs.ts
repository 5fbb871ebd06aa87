/** Runs long log scans, such as searches, exports and DLQ redrives, and streams their output. */
import { type Clock, sleep } from '@skarab/base';
import type { ConsumerOptions } from '@skarab/client';
import { type Caller, type HttpError, type HttpRequest, type HttpResponse, text } from '@skarab/http';
import { hasFreeSlot } from '@skarab/service/callers';
import type { Failure } from '../api/common.ts';
import type { ClusterView } from '../host/cluster-view.ts';
import { ConsoleError, failureOf } from '../host/console-error.ts';
import { LogScanner } from '../records/log-scanner.ts';

const REPORT_MS = 200;

export interface Job {
  readonly fetchOptions: ConsumerOptions<never, never>;
  run(scanner: LogScanner): Promise<void>;
  progress(hasEnded: boolean): Promise<object> | object;
}

/** The members of `Api` and `RequestContext` that jobs use. They are repeated here to avoid an import cycle. */
interface Api {
  readonly dependencies: {
    readonly settings: { readonly maxSearches: number };
    readonly context: { readonly clock: Clock };
  };
  callerOf(request: HttpRequest): Promise<Caller | undefined>;
  explain(error: unknown): HttpError;
}
interface RequestContext {
  readonly request: HttpRequest;
  readonly view: ClusterView;
}

/** Produces a response body in pieces. The scanner's signal is aborted when the client disconnects. */
type Scan = (scanner: LogScanner) => AsyncIterable<string>;

const line = (event: object): string => `${JSON.stringify(event)}\n`;

export class Jobs {
  readonly #api: Api;
  /** Maps each running scan to its user's `ClusterView`, so that scans can be counted per user. */
  readonly #running = new Map<Scan, ClusterView>();

  constructor(api: Api) {
    this.#api = api;
  }

  /**
   * Starts a job, and streams its progress. Progress events are not buffered: a slow client just gets fewer of them.
   */
  respond(context: RequestContext, job: Job): HttpResponse {
    const scan: Scan = (scanner) => this.#progressOf(job, scanner);
    const lastLine = (failure: Failure) => line({ type: 'failure', ...failure });
    return this.stream(context, job.fetchOptions, scan, 'application/x-ndjson', lastLine);
  }

  /** Streams the pieces of a scan, until the client disconnects or is logged out. A failure becomes the last line. */
  stream(
    context: RequestContext,
    fetchOptions: Job['fetchOptions'],
    scan: Scan,
    contentType: string,
    lastLine: (failure: Failure) => string,
  ): HttpResponse {
    const response = text(200, this.#pieces(context, fetchOptions, scan, lastLine), contentType);
    // Without this header, nginx would buffer the progress events.
    return { ...response, headers: { ...response.headers, 'x-accel-buffering': 'no' } };
  }

  async *#pieces(
    { request, view }: RequestContext,
    fetchOptions: Job['fetchOptions'],
    scan: Scan,
    lastLine: (failure: Failure) => string,
  ): AsyncGenerator<string> {
    const { settings, context: service } = this.#api.dependencies;
    const stop = new AbortController();
    const countOwn = (): number => [...this.#running.values()].filter((one) => one === view).length;

    try {
      if (!hasFreeSlot(settings.maxSearches, this.#running.size, countOwn))
        throw new ConsoleError(429, 'Too many searches are running.', 'Stop one, or raise max.searches.');
      this.#running.set(scan, view);

      const signal = AbortSignal.any([request.signal, stop.signal]);
      await using scanner = new LogScanner(view.kafka, fetchOptions, service.clock, signal);
      for await (const piece of scan(scanner)) {
        const caller = await this.#api.callerOf(request);
        if (caller === undefined || caller.isRevoked?.())
          throw new ConsoleError(401, 'The login has ended.', 'Log in again.');
        if (piece !== '') yield piece;
      }
    } catch (error) {
      if (!request.signal.aborted) yield lastLine(failureOf(this.#api.explain(error)));
    } finally {
      this.#running.delete(scan);
      stop.abort();
    }
  }

  async *#progressOf(job: Job, scanner: LogScanner): AsyncGenerator<string> {
    const ended = new AbortController();
    const wake = AbortSignal.any([scanner.signal, ended.signal]);
    let outcome: { readonly error?: unknown } | undefined;
    void job
      .run(scanner)
      .then(
        () => ({}),
        (error: unknown) => ({ error }),
      )
      .then((result) => {
        outcome = result;
        ended.abort();
      });

    for (;;) {
      await sleep(this.#api.dependencies.context.clock, REPORT_MS, wake);
      if (scanner.signal.aborted) return;
      const seen = outcome;
      yield line(await job.progress(seen !== undefined && !('error' in seen)));
      if (seen === undefined) continue;
      if ('error' in seen) throw seen.error;
      return;
    }
  }
}
