/**
 * Subjects and their contexts. `orders-value` is in the default context, `:.staging:orders-value` in the context
 * `.staging`. IDs and settings belong to one context. An empty name, as in `:.staging:`, stands for the whole context
 * in the keys of settings.
 */

export const DEFAULT_CONTEXT = '.';
/** The pseudo-context under which the global settings are stored. It has no schemas. */
export const GLOBAL_CONTEXT = '.__GLOBAL';

const QUALIFIED = /^:(\.[^:]*):([\s\S]*)$/;

export function contextOf(subject: string): string {
  return QUALIFIED.exec(subject)?.[1] ?? DEFAULT_CONTEXT;
}

/** Returns the subject without its context. */
export function nameOf(subject: string): string {
  return QUALIFIED.exec(subject)?.[2] ?? subject;
}

/**
 * Returns the subject qualified with its context; the default context is omitted. If `subject` already names a context,
 * that context wins.
 */
export function inContext(context: string, subject: string): string {
  const [, ownContext = context, name = subject] = QUALIFIED.exec(subject) ?? [];
  return ownContext === DEFAULT_CONTEXT ? name : `:${ownContext}:${name}`;
}

/** Like `inContext`, but also names the default context, so that the result means the same in every context. */
export function withContextName(context: string, subject: string): string {
  return QUALIFIED.test(subject) ? subject : `:${context}:${subject}`;
}

/** Returns whether the subject's name is empty, so that it stands for a whole context. */
export const isContext = (subject: string): boolean => nameOf(subject) === '';

/** Returns the name of the context in a path segment: `staging`, `.staging` and `:.staging:` all give `.staging`. */
export function contextFromPath(segment: string): string {
  const name = segment.replace(/^:(.*):$/, '$1');
  return name.startsWith('.') ? name : `.${name}`;
}
