/**
 * Regular expressions over topic names, in the syntax of RE2. Matching takes linear time in the length of the name.
 *
 * Source: com.google.re2j.Pattern, as Kafka uses it.
 */
import { createRequire } from 'node:module';
import { withinCpuTime } from '@skarab/base';
import type { RE2JS } from 're2js';
import { expandedSize } from './regex-size.ts';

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
  /** True once matching some topic name has taken too long. From then on, the expression matches no name. */
  readonly isGivenUp: boolean;
}

/**
 * The largest accepted `expandedSize` of an expression. Compiling takes a few microseconds per unit of that size, and
 * this limit lets an expression list a thousand topic names.
 */
const MAX_EXPANDED_SIZE = 40_000;
const MAX_MATCH_CPU_MS = 50;
/** An expression that compiles to at most this many instructions matches any topic name without noticeable delay. */
const SMALL_PROGRAM = 500;

/** Returns the compiled expression, or a description of what is wrong with it. */
export function compileTopicRegex(regex: string): TopicRegex | string {
  const compiled = compileRe2(regex);
  return typeof compiled === 'string' ? compiled : topicRegexOf(compiled);
}

/** Like `compileTopicRegex`, without a limit on the time of a match. */
export function compileRe2(regex: string): RE2JS | string {
  if (expandedSize(regex) > MAX_EXPANDED_SIZE) return 'expression is too large';
  const { RE2JS, RE2JSSyntaxException } = re2();
  try {
    return RE2JS.compile(regex);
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
      const isMatch = withinCpuTime(() => compiled.matches(topic), MAX_MATCH_CPU_MS);
      regex.isGivenUp = isMatch === undefined;
      return isMatch === true;
    },
  };
  return regex;
}
