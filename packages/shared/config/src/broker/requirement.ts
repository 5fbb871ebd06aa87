/**
 * Errors for rules that involve several configurations.
 */
import { ConfigError } from '@skarab/base';

/** Returns an error whose message is not about a single value. */
export function ruleError(option: string, text: string): ConfigError {
  return new ConfigError(option, null, '', text);
}

/** Throws if the condition is false. The message has the same form as that of Scala's `require`. */
export function require(condition: boolean, option: string, text: string): void {
  if (!condition) throw ruleError(option, `requirement failed: ${text}`);
}

/** Throws for the first of `names` that `def` does not define. */
export function requireKnown(def: { has(name: string): boolean }, kind: string, names: Iterable<string>): void {
  for (const name of names) if (!def.has(name)) throw ruleError(name, `Unknown ${kind} config name: ${name}`);
}
