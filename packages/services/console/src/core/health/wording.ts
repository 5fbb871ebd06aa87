/** Numbers, durations and lists in the sentences of the health checks. */

const WHOLE = new Intl.NumberFormat('en');
const UNITS = [
  ['day', 86_400_000],
  ['hour', 3_600_000],
  ['minute', 60_000],
] as const;
const NAMED = 3;

export const counted = (count: number, noun: string): string =>
  `${WHOLE.format(count)} ${noun}${count === 1 ? '' : 's'}`;

export function durationText(ms: number): string {
  const [unit, length] = UNITS.find(([, length]) => ms >= 2 * length) ?? ['second', 1000];
  return counted(Math.round(ms / length), unit);
}

/** Returns "a, b and c", or "a, b, c and 7 more". */
export function listText(names: readonly (string | number)[], limit = NAMED): string {
  const shown = names.length > limit ? [...names.slice(0, limit), `${WHOLE.format(names.length - limit)} more`] : names;
  return shown.length > 1 ? `${shown.slice(0, -1).join(', ')} and ${shown.at(-1)}` : shown.join('');
}

export const brokersText = (ids: readonly number[]): string =>
  `${ids.length === 1 ? 'broker' : 'the brokers'} ${listText(ids, 10)}`;
