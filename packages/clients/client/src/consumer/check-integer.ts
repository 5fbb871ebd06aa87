import { ConfigError } from '@skarab/base';

/** Checks an argument early, because it is used later, when no caller could receive an error. Errors: ConfigError. */
export function checkInteger(name: string, value: number, min = Number.NEGATIVE_INFINITY): void {
  if (Number.isInteger(value) && value >= min) return;
  const text = `${name} must be an integer${Number.isFinite(min) ? ` of at least ${min}` : ''}, not the ${typeof value} ${value}`;
  throw new ConfigError(name, String(value), '', text);
}
