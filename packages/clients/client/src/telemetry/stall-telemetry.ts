/**
 * Reports the stalls of a consumer of any kind: in the log, as a metric and as an event.
 */
import type { Counter } from '@skarab/telemetry';
import type { ClientContext } from '../cluster/client-context.ts';
import type { Stall } from '../core/consumer/stall-watch.ts';
import { stalled } from './client-events.ts';

export class StallTelemetry {
  readonly #context: ClientContext;
  readonly #groupId: string | undefined;
  readonly #counters: Readonly<Record<Stall['what'], Counter>>;

  constructor(context: ClientContext, groupId: string | undefined) {
    this.#context = context;
    this.#groupId = groupId;
    const counterOf = (what: Stall['what']): Counter => context.metrics.counter('stall', { what });
    this.#counters = { handler: counterOf('handler'), heartbeat: counterOf('heartbeat'), fetch: counterOf('fetch') };
  }

  report(stall: Stall): void {
    const { logger, settings } = this.#context;
    logger.warn({ ...stall }, 'the consumer has stalled');
    this.#counters[stall.what].add();
    if (stalled.hasSubscribers) stalled.publish({ clientId: settings.clientId, groupId: this.#groupId, ...stall });
  }
}
