/**
 * Regular expressions over topic names, in the syntax of RE2. Matching takes linear time in the length of the name.
 *
 * Source: com.google.re2j.Pattern, as Kafka uses it.
 */
import { createRequire } from 'node:module';
import { withinTime } from '@skarab/base';
import type { RE2JS } from 're2js';

type Re2 = typeof import('re2js');

let loaded: Re2 | undefined;

/** Loads the library on first use, because it takes megabytes of memory and time at startup. */
function re2(): Re2 {
  loaded ??= createRequire(import.meta.url)('re2js') as Re2;
  return loaded;
}

export interface TopicRegex {
  /** Whether the whole name matches. */
  matches(topic: string): boolean;
  /** True after a name has taken too long to match. From then on, no name matches. */
  readonly isGivenUp: boolean;
}

/** An expression has up to 32,767 characters, and may expand to a thousand times as much. These limits protect the event loop. */
const MAX_COMPILE_MS = 250;
const MAX_MATCH_MS = 50;
/** An expression that is shorter and has no counted repetitions compiles quickly. A time limit would refuse it when the machine is busy. */
const SHORT_EXPRESSION = 200;
/** An expression with at most this number of instructions matches any name without delay. */
const SMALL_PROGRAM = 500;

/** Returns the compiled expression, or a description of what is wrong with it. */
export function compileTopicRegex(regex: string): TopicRegex | string {
  const { RE2JS, RE2JSSyntaxException } = re2();
  try {
    const isSimple = regex.length < SHORT_EXPRESSION && !regex.includes('{');
    const compiled = isSimple ? RE2JS.compile(regex) : withinTime(() => RE2JS.compile(regex), MAX_COMPILE_MS);
    return compiled === undefined ? 'expression is too large' : topicRegexOf(compiled);
  } catch (error) {
    if (error instanceof RE2JSSyntaxException) return error.getDescription() ?? error.message;
    throw error;
  }
}

function topicRegexOf(compiled: RE2JS): TopicRegex {
  if (compiled.programSize() <= SMALL_PROGRAM) return { matches: (topic) => compiled.matches(topic), isGivenUp: false };
  const regex = {
    isGivenUp: false,
    matches(topic: string): boolean {
      if (regex.isGivenUp) return false;
      const isMatch = withinTime(() => compiled.matches(topic), MAX_MATCH_MS);
      regex.isGivenUp = isMatch === undefined;
      return isMatch === true;
    },
  };
  return regex;
}
