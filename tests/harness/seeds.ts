/**
 * The seeds of all random tests. They are fixed, so that a commit gets the same verdict every time.
 *
 * `npm run test:explore` runs every test file that imports this module with new seeds. It sets the environment variable
 * SEED, as `npm test -- --seed N` does. SEEDS replaces the number of seeds of each test.
 */

/** The seed of a test that needs one, and the first seed of a test that needs several. */
export const SEED = integerVariable('SEED') ?? 1;

/** Returns `count` consecutive seeds from {@link SEED} on, after the seeds that once found a bug. */
export function seeds(count: number, regressions: readonly number[] = []): number[] {
  const consecutive = Array.from({ length: integerVariable('SEEDS') ?? count }, (_, index) => SEED + index);
  return [...new Set([...regressions, ...consecutive])];
}

function integerVariable(name: string): number | undefined {
  const value = process.env[name];
  if (value === undefined) return undefined;
  if (!/^\d+$/.test(value)) throw new Error(`${name} must be a whole number, but is "${value}".`);
  return Number(value);
}
