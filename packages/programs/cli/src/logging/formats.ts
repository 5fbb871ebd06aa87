/**
 * Formats log lines as text: `kafka` follows Kafka's default log4j pattern, `pretty` is for a terminal. (pino-logger.ts
 * writes JSON.)
 *
 * The field `component` names the source of a line. An Error in the field `error` is printed on the next line, followed
 * by its location if it is a bug and the output is not a terminal. This file does no I/O.
 */
import { errorPlace, errorText } from '@skarab/command-line';
import type { LogEvent, LogFormat } from './line-logger.ts';

const COLOURS = { debug: '\u001b[2m', info: '\u001b[32m', warn: '\u001b[33m', error: '\u001b[31m' } as const;
const DIM = '\u001b[2m';
const RESET = '\u001b[0m';

/** `[2026-01-31 12:00:00,000] INFO message key=value (component)` in local time, with an error on the next line. */
export function kafkaFormat(isTerminal: boolean): LogFormat {
  return (event) => {
    const { component, error, rest } = split(event);
    const time = `${localDate(event.timeMs)} ${localTime(event.timeMs).replace('.', ',')}`;
    const suffix = component === undefined ? '' : ` (${component})`;
    const tail = `${pairs(rest)}${suffix}${below(error, isTerminal)}`;
    return `[${time}] ${event.level.toUpperCase()} ${event.message}${tail}\n`;
  };
}

/** `12:00:00.000 INFO  component  message key=value`, with colours on a terminal. */
export function prettyFormat(isTerminal: boolean): LogFormat {
  const paint = (colour: string, text: string): string =>
    isTerminal && text !== '' ? `${colour}${text}${RESET}` : text;
  return (event) => {
    const { component, error, rest } = split(event);
    const level = paint(COLOURS[event.level], event.level.toUpperCase().padEnd(5));
    const from = component === undefined ? '' : `${paint(DIM, component)}  `;
    return `${paint(DIM, localTime(event.timeMs))} ${level} ${from}${event.message}${paint(DIM, pairs(rest))}${below(error, isTerminal)}\n`;
  };
}

function split({ fields }: LogEvent): { component: string | undefined; error: unknown; rest: Record<string, unknown> } {
  const { component, error, ...rest } = fields;
  return { component: component === undefined ? undefined : String(component), error, rest };
}

function pairs(fields: Readonly<Record<string, unknown>>): string {
  return Object.entries(fields)
    .map(([key, value]) => ` ${key}=${show(value)}`)
    .join('');
}

function show(value: unknown): string {
  if (typeof value === 'string') return /^[^\s="]+$/.test(value) ? value : JSON.stringify(value);
  if (typeof value !== 'object' || value === null) return String(value);
  return JSON.stringify(value, (_key, inner: unknown) => (typeof inner === 'bigint' ? inner.toString() : inner));
}

function below(error: unknown, isTerminal: boolean): string {
  if (error === undefined) return '';
  const place = isTerminal ? undefined : errorPlace(error);
  return `\n${errorText(error)}${place === undefined ? '' : `\n  ${place}`}`;
}

const two = (n: number): string => String(n).padStart(2, '0');

function localDate(timeMs: number): string {
  const date = new Date(timeMs);
  return `${date.getFullYear()}-${two(date.getMonth() + 1)}-${two(date.getDate())}`;
}

function localTime(timeMs: number): string {
  const date = new Date(timeMs);
  const millis = String(date.getMilliseconds()).padStart(3, '0');
  return `${two(date.getHours())}:${two(date.getMinutes())}:${two(date.getSeconds())}.${millis}`;
}
