/** Formats numbers, sizes and times for display. An unknown value is shown as a dash. */

const UNKNOWN = '–';
const WHOLE = new Intl.NumberFormat('en', { maximumFractionDigits: 0 });
const SHORT = new Intl.NumberFormat('en', { notation: 'compact', maximumSignificantDigits: 3 });
const SIZES = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'];
const DURATIONS = [
  ['d', 86_400_000],
  ['h', 3_600_000],
  ['min', 60_000],
  ['s', 1000],
] as const;

type MaybeNumber = number | null | undefined;

const known =
  (format: (value: number) => string) =>
  (value: MaybeNumber): string =>
    value === undefined || value === null ? UNKNOWN : format(value);

const rounded = (value: number): number => Number(value.toFixed(value < 10 ? 1 : 0));

export const plain = known(String);
export const count = known((value) => WHOLE.format(value));
export const short = known((value) => SHORT.format(value));
/** A small rate keeps a decimal, so that a topic with little traffic does not look idle. */
export const rate = known((value) =>
  value > 0 && value < 0.1 ? '< 0.1' : value < 10 ? String(rounded(value)) : count(value),
);
export const estimate = known((value) => (value === 0 ? '0' : `≈ ${count(value)}`));

export const size = known((bytes) => {
  const power = Math.min(SIZES.length - 1, Math.floor(Math.log2(Math.max(1, bytes)) / 10));
  return `${rounded(bytes / 1024 ** power)} ${SIZES[power]}`;
});

export const duration = known((ms) => {
  const [unit, unitMs] = DURATIONS.find(([, unitMs]) => ms >= unitMs) ?? ['ms', 1];
  return `${rounded(ms / unitMs)} ${unit}`;
});

export const counted = (number: number, noun: string): string => `${count(number)} ${noun}${number === 1 ? '' : 's'}`;

/**
 * Formats a timestamp in local time, such as `2026-03-01 14:05:09.120`. A value outside the range of dates is shown as
 * a number.
 */
export function time(ms: number): string {
  if (ms < 0 || ms > 2.5e14) return String(ms);
  return new Date(ms - new Date(ms).getTimezoneOffset() * 60_000).toISOString().slice(0, -1).replace('T', ' ');
}

/** Converts a name such as `PreparingRebalance` or `DYNAMIC_TOPIC_CONFIG` to words in sentence case. */
export function words(name: string): string {
  const text = name.replace(/([a-z])([A-Z])/g, '$1 $2').replaceAll('_', ' ');
  return text.charAt(0).toUpperCase() + text.slice(1).toLowerCase();
}

/** Converts a string such as `7 d` or `1.5 GiB` to milliseconds or bytes. Returns any other string unchanged. */
export function withoutUnit(text: string, kind: 'ms' | 'bytes'): string {
  const [, number, unit] = /^\s*(\d+(?:\.\d+)?) ?([a-z]+)\s*$/i.exec(text) ?? [];
  const units = kind === 'ms' ? DURATIONS : SIZES.map((name, power) => [name, 1024 ** power] as const);
  const factor = units.find(([name]) => name === unit)?.[1];
  return factor === undefined ? text : String(Math.round(Number(number) * factor));
}
