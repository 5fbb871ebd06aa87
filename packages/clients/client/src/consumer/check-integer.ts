import { ConfigError } from '@skarab/base';

/**
 * Checks that an argument is an integer in range. Call it as soon as the application passes the argument. The value is
 * used later in the background, where no caller could receive an error.
 *
 * @throws ConfigError
 */
export function checkInteger(name: string, value: number, min = Number.NEGATIVE_INFINITY): void {
  if (Number.isInteger(value) && value >= min) return;
  const text = `${name} must be an integer${Number.isFinite(min) ? ` of at least ${min}` : ''}, not the ${typeof value} ${value}`;
  throw new ConfigError(name, String(value), '', text);
}
