/** Reads the settings of a performance test from the options in `PERF_OPTIONS`. */

import { dateFormat } from '@skarab/base/dates';
import { mergedProperties } from '../client-options.ts';
import { MAX_TIMER_MS } from '../stop-request.ts';
import type { ToolArguments } from '../tool-arguments.ts';
import { DEFAULT_DATE_FORMAT } from './default-date-format.ts';
import type { PERF_OPTIONS } from './perf-options.ts';

export const BYTES_PER_MB = 1024 * 1024;

export interface PerfRun {
  /** How many records to read. */
  readonly limit: number;
  readonly timeoutMs: number;
  readonly intervalMs: number;
  readonly timeText: (timeMs: number) => string;
  /** Properties of the consumer, without its group. */
  readonly properties: Map<string, string>;
}

/**
 * @throws UsageError if a number is invalid.
 * @throws StateError if the date format is invalid.
 * @throws StateError if a file cannot be read.
 */
export function perfRun(args: ToolArguments<keyof typeof PERF_OPTIONS>, clientId: string): PerfRun {
  const file = args.value('consumer.config') ?? args.value('command-config');
  const properties = mergedProperties(file, args.values('command-property'));
  if (!properties.has('client.id')) properties.set('client.id', clientId);
  return {
    limit: Number(args.long('num-records') ?? args.long('messages')),
    timeoutMs: Math.min(Number(args.long('timeout') ?? 10_000), MAX_TIMER_MS),
    intervalMs: Number(args.long('reporting-interval') ?? 5000),
    timeText: dateFormat(args.value('date-format') ?? DEFAULT_DATE_FORMAT),
    properties: properties.set('bootstrap.servers', args.value('bootstrap-server')!).set('check.crcs', 'false'),
  };
}

export const timeoutWarning = (timeoutMs: number): string =>
  `WARNING: Exiting before consuming the expected number of records: timeout (${timeoutMs} ms) exceeded. You can use the --timeout option to increase the timeout.\n`;
