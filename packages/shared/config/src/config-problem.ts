/**
 * The error code and message for a rejected configuration change.
 *
 * The error codes are repeated here, because this package cannot import the protocol package, which is in the same
 * layer.
 */
import { ConfigError } from '@skarab/base';

export const INVALID_CONFIG = 40;
export const INVALID_REQUEST = 42;

export interface ConfigProblem {
  readonly errorCode: typeof INVALID_CONFIG | typeof INVALID_REQUEST;
  readonly message: string;
}

function invalidConfig(message: string): ConfigProblem {
  return { errorCode: INVALID_CONFIG, message };
}

export function invalidRequest(message: string): ConfigProblem {
  return { errorCode: INVALID_REQUEST, message };
}

/** Runs a check that may throw `ConfigError`; returns the corresponding problem, or undefined. */
export function catchConfigProblem(
  check: () => void,
  refuse: typeof invalidConfig = invalidConfig,
): ConfigProblem | undefined {
  try {
    check();
    return undefined;
  } catch (error) {
    if (error instanceof ConfigError) return refuse(error.message);
    throw error;
  }
}

/**
 * Returns the configurations if no value is null, and a `ConfigProblem` otherwise. `kind` is "topic", "group" or
 * "client metrics".
 */
export function withoutNulls(
  configs: ReadonlyMap<string, string | null>,
  kind: string,
): ReadonlyMap<string, string> | ConfigProblem {
  const nulls = [...configs].filter(([, value]) => value === null).map(([name]) => name);
  if (nulls.length > 0) return invalidConfig(`Null value not supported for ${kind} configs: ${nulls.join(',')}`);
  return configs as ReadonlyMap<string, string>;
}

export function isConfigProblem(value: ReadonlyMap<string, string> | ConfigProblem): value is ConfigProblem {
  return 'errorCode' in value;
}
