/**
 * The metrics and events of a member. A metric that also exists in Java has the same name as in Java's metrics pushes
 * (KIP-1076).
 */
import { channel } from 'node:diagnostics_channel';
import { KafkaError, type Logger } from '@skarab/base';
import type { ClientContext } from '@skarab/client/internal';
import type { Counter, Summary } from '@skarab/telemetry';
import type { DropReason } from '../core/task/task-ports.ts';
import type { CheckCode, StreamsEvent, WarningCode } from './streams-events.ts';
import type { StreamsConfig } from './streams-options.ts';

const events = channel('skarab:streams:event');
const INFO_EVENTS: ReadonlySet<StreamsEvent['type']> = new Set(['joined', 'task', 'restore', 'waiting']);

export class StreamsTelemetry {
  readonly metrics: ClientContext['metrics'];
  readonly processed: Counter;
  readonly commits: Counter;
  readonly commitMs: Summary;
  readonly restored: Counter;
  readonly #dropped = new Map<DropReason, Counter>();
  readonly #counters: Partial<Record<StreamsEvent['type'], Counter>>;
  readonly #config: StreamsConfig;
  readonly #logger: Logger;
  readonly #fail: (error: unknown) => void;

  constructor({ metrics, logger }: ClientContext, config: StreamsConfig, fail: (error: unknown) => void) {
    this.metrics = metrics;
    this.#config = config;
    this.#logger = logger;
    this.#fail = fail;
    this.processed = metrics.counter('thread.process');
    this.commits = metrics.counter('thread.commit');
    this.commitMs = metrics.distribution('thread.commit.latency');
    this.restored = metrics.counter('task.restore');
    this.#counters = {
      aborted: metrics.counter('thread.abort'),
      'state-dropped': metrics.counter('state.dropped'),
      'offset-reset': metrics.counter('task.offset.reset'),
      warning: metrics.counter('thread.warnings'),
      'call-retried': metrics.counter('task.call.retries'),
      'future-timestamp': metrics.counter('task.future.records'),
    };
  }

  report(event: StreamsEvent): void {
    const { applicationId, onEvent } = this.#config;
    const { message, type } = event;
    this.#counters[type]?.add();
    if (type === 'dropped') this.#droppedFor(event.reason!).add();
    const fields = { applicationId, type, ...('task' in event && { task: event.task }) };
    if (INFO_EVENTS.has(type)) this.#logger.info(fields, message);
    else this.#logger.warn(fields, message);
    if (events.hasSubscribers) events.publish({ applicationId, ...event });
    try {
      const result: unknown = onEvent?.(event);
      if (result instanceof Promise) result.catch(this.#fail);
    } catch (error) {
      this.#fail(error);
    }
  }

  warn(code: WarningCode, message: string): void {
    this.report({ type: 'warning', code, message });
  }

  /**
   * Handles a check that has failed. If the user tolerates that, it only reports a warning.
   *
   * @throws KafkaError with this code.
   */
  failCheck(code: CheckCode, problem: string, advice: string): void {
    const { applicationId, tolerate } = this.#config;
    if (tolerate.includes(code)) this.warn(code, problem);
    else {
      const text = `${problem} (${advice}; to go on anyway, set tolerate: ['${code}'])`;
      throw new KafkaError(code, `cannot run ${applicationId}: ${text}`);
    }
  }

  #droppedFor(reason: DropReason): Counter {
    const counter = this.#dropped.get(reason) ?? this.metrics.counter('task.dropped.records', { reason });
    this.#dropped.set(reason, counter);
    return counter;
  }
}
