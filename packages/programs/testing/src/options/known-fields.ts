import { nearest } from '@skarab/base';

/**
 * Rejects misspelled options, which would otherwise have no effect. `what` describes the object `given` in the error
 * message.
 *
 * @throws TypeError if `given` has an unknown field.
 */
export function checkFields(what: string, given: unknown, known: readonly string[]): void {
  if (typeof given !== 'object' || given === null || Array.isArray(given))
    throw new TypeError(`${what} must be an object with ${known.join(', ')}, not ${JSON.stringify(given)}`);
  const unknown = Object.keys(given).find((name) => !known.includes(name));
  if (unknown === undefined) return;
  const near = nearest(unknown, known);
  const hint = near === undefined ? `expected ${known.join(', ')}` : `did you mean '${near}'?`;
  throw new TypeError(`unknown field '${unknown}' in ${what}; ${hint}`);
}
