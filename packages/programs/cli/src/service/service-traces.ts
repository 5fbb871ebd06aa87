/** Traces the HTTP requests and the Kafka clients of a service, if the environment names an OpenTelemetry collector. */

import { type Logger, systemClock, systemRandom } from '@skarab/base';
import { openTelemetry, type Tracing } from '@skarab/client';
import type { ProgramContext } from '@skarab/command-line';
import { type RequestTracing, requestTracing } from '@skarab/http';
import { SpanQueue, Tracer } from '@skarab/telemetry/export';
import { traceSettings } from '../node/trace-settings.ts';

export interface ServiceTraces {
  /** Traces the requests of the HTTP server. */
  readonly requests: RequestTracing;
  /** Traces the records of the Kafka clients. */
  readonly records: Tracing;
}

/** `name` is the service name in the traces, unless the environment sets another name. */
export function serviceTraces(name: string, env: ProgramContext['env'], logger: Logger): ServiceTraces | undefined {
  const settings = traceSettings(env, logger, name);
  if (settings === undefined) return undefined;
  const environment = { clock: systemClock, random: systemRandom };
  const tracer = new Tracer({ spans: new SpanQueue({ ...settings, ...environment, logger }), ...environment });
  return { requests: requestTracing(tracer), records: openTelemetry(tracer) };
}
