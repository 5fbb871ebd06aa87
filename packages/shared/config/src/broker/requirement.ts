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

/**
 * Checks the text of a list of client tags, because parsing drops duplicates.
 *
 * @throws ConfigError
 */
export function requireDistinctTags(name: string, texts: ReadonlyMap<string, string>): void {
  const tags = (texts.get(name) ?? '').split(',').map((tag) => tag.trim());
  if (new Set(tags).size < tags.length) throw ruleError(name, `${name} must not contain duplicate tag keys.`);
}
