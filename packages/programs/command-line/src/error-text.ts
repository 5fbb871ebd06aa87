/**
 * Describes errors for people. An expected error needs only its message.
 *
 * For a bug, the description also has the stack, shortened to one line. The line keeps the function names and
 * positions, because nothing else is useful in the stack of a bundled program.
 */
import { AssertionError, KafkaError } from '@skarab/base';

const MAX_FRAMES = 8;

const FRAME = '    at ';

/** Returns the message of an expected error, and `TypeError: …` for a bug. */
export function errorText(error: unknown): string {
  if (!(error instanceof Error)) return linesOf(String(error), false).join('\n');
  return isExpected(error) ? error.message : `${error.name}: ${error.message}`;
}

/**
 * Returns a stack trace as one line: `in read (skarab.mjs:3:71) < load (skarab.mjs:3:99) < …`. The argument is an
 * `Error` or the text of a stack trace. Returns undefined for an expected error.
 */
export function errorPlace(error: unknown): string | undefined {
  if (error instanceof Error && isExpected(error)) return undefined;
  const stack = error instanceof Error ? (error.stack ?? '') : String(error);
  const frames = linesOf(stack, true)
    .slice(0, MAX_FRAMES)
    .map((line) => line.slice(FRAME.length));
  if (frames.length === 0) return undefined;
  return `in ${frames.map((frame) => frame.replace(/(?:file:\/\/)?\/[^()]*\//, '')).join(' < ')}`;
}

/** Returns the frame lines of a stack trace if `areFrames` is true, and its other lines otherwise. */
function linesOf(stack: string, areFrames: boolean): string[] {
  return stack.split('\n').filter((line) => line.startsWith(FRAME) === areFrames);
}

function isExpected(error: Error): boolean {
  if (error instanceof AssertionError) return false;
  return error instanceof KafkaError || error.name === 'TerseFailure' || 'errno' in error;
}
