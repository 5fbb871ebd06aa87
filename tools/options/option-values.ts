/**
 * Parses the values of command-line options for the programs outside packages/.
 *
 * @throws Error with a one-sentence description.
 */

export function parseInteger(option: string, text: string, minimum: number): number {
  const value = Number(text);
  if (text === '' || !Number.isSafeInteger(value) || value < minimum)
    throw new Error(`${option} must be an integer of at least ${minimum}, not '${text}'`);
  return value;
}

/** Returns a number of minutes, which may be a fraction, in milliseconds. */
export function parseMinutes(option: string, text: string): number {
  const value = Number(text);
  if (!(value > 0 && value <= 24 * 60)) throw new Error(`${option} must be a positive number, not '${text}'`);
  return value * 60_000;
}

/** Parses a comma-separated list of names. */
export function parseNames<Name extends string>(option: string, text: string, names: readonly Name[]): Name[] {
  const parsed = text.split(',').map((given) => {
    const name = names.find((known) => known === given);
    if (name === undefined) throw new Error(`${option} must be a list of ${names.join(', ')}, not '${given}'`);
    return name;
  });
  return [...new Set(parsed)];
}
