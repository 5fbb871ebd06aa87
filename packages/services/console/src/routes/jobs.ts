/** Runs long log scans, such as searches and DLQ redrives, and streams their progress as NDJSON. */
import { type Clock, sleep } from '@skarab/base';
import type { ConsumerOptions } from '@skarab/client';
import { type Caller, type HttpError, type HttpRequest, type HttpResponse, text } from '@skarab/http';
import { hasFreeSlot } from '@skarab/service/callers';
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

export class Jobs {
  readonly #api: Api;
  /** Maps each running job to its user's `ClusterView`, so that jobs can be counted per user. */
  readonly #running = new Map<Job, ClusterView>();

  constructor(api: Api) {
    this.#api = api;
  }

  /**
   * Starts a job, and returns its streaming response. The job ends when the client disconnects or is logged out.
   * Progress events are not buffered: a slow client just gets fewer of them.
   */
  respond(context: RequestContext, job: Job): HttpResponse {
    const response = text(200, this.#lines(context, job), 'application/x-ndjson');
    // Without this header, nginx would buffer the progress events.
    return { ...response, headers: { ...response.headers, 'x-accel-buffering': 'no' } };
  }

  async *#lines({ request, view }: RequestContext, job: Job): AsyncGenerator<string> {
    const { settings, context: service } = this.#api.dependencies;
    const stop = new AbortController();
    const countOwn = (): number => [...this.#running.values()].filter((one) => one === view).length;

    try {
      if (!hasFreeSlot(settings.maxSearches, this.#running.size, countOwn))
        throw new ConsoleError(429, 'Too many searches are running.', 'Stop one, or raise max.searches.');
      this.#running.set(job, view);

      await using scanner = new LogScanner(
        view.kafka,
        job.fetchOptions,
        service.clock,
        AbortSignal.any([request.signal, stop.signal]),
      );
      let outcome: { readonly error?: unknown } | undefined;

      void job
        .run(scanner)
        .then(
          () => ({}),
          (error: unknown) => ({ error }),
        )
        .then((result) => {
          outcome = result;
          stop.abort();
        });

      for (;;) {
        await sleep(service.clock, REPORT_MS, stop.signal);
        if (request.signal.aborted) return;
        const caller = await this.#api.callerOf(request);
        if (caller === undefined || caller.isRevoked?.())
          throw new ConsoleError(401, 'The login has ended.', 'Log in again.');
        const seen = outcome;
        yield `${JSON.stringify(await job.progress(seen !== undefined && !('error' in seen)))}\n`;
        if (seen === undefined) continue;
        if ('error' in seen) throw seen.error;
        return;
      }
    } catch (error) {
      yield `${JSON.stringify({ type: 'failure', ...failureOf(this.#api.explain(error)) })}\n`;
    } finally {
      this.#running.delete(job);
      stop.abort();
    }
  }
}
