/**
 * Formats a time like Java's `Date.toString` in UTC, such as `Sat Nov 21 11:15:48 UTC 2026`. A time outside the range
 * of `Date` is printed as a number.
 */
export function dateToText(timeMs: number): string {
  const [weekday, day, month, year, time] = new Date(timeMs).toUTCString().split(/,? /);
  return time === undefined ? String(timeMs) : `${weekday} ${month} ${day} ${time} UTC ${Number(year)}`;
}
