/** Keeps a regular expression from a configuration from blocking the event loop. Backtracking can take years for one name. */
import { withinTime } from '@skarab/base';
import { PermanentError } from '../contract/errors.ts';

const MAX_MATCH_MS = 500;
const MAX_REMEMBERED = 10_000;
/** With so many repetitions and groups, and no repeated group, the longest name of a topic takes milliseconds. */
const HARMLESS_CHOICES = 3;

/** Returns whether a pattern in Java's syntax may backtrack for long. It errs on the side of yes. */
export function mayBacktrack(pattern: string): boolean {
  return /\)[*+{]/.test(pattern) || (pattern.match(/[*+?{(]|\\R/g)?.length ?? 0) > HARMLESS_CHOICES;
}

/** A regular expression whose matches have a time limit. Errors of all methods that match: `PermanentError`. */
export class LimitedPattern extends RegExp {
  /** The limit is slow itself, so it applies only once to each text. */
  readonly #quick = new Set<string>();
  #isTooSlow = false;

  override exec(text: string): RegExpExecArray | null {
    if (this.#quick.has(text)) return super.exec(text);
    const attempt = () => withinTime(() => super.exec(text), MAX_MATCH_MS);
    let match = this.#isTooSlow ? undefined : attempt();
    // The first attempt may only have met a pause of the process.
    if (match === undefined && !this.#isTooSlow) match = attempt();
    if (match === undefined) {
      this.#isTooSlow = true;
      throw new PermanentError(
        'A regular expression takes too long. Remove repetitions within repetitions, such as (a+)+.',
      );
    }
    if (this.#quick.size === MAX_REMEMBERED) this.#quick.clear();
    this.#quick.add(text);
    return match;
  }
}
