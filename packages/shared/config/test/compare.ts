/**
 * Runs cases here, and reports the differences from the JVM's recorded outcomes.
 */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { ConfigError } from '@skarab/base';
import { recordedFromJvm } from '../../../../tests/harness/recordings.ts';
import { askOracle, ORACLE_SOURCE, type OracleCase, type OracleOutcome } from './oracle.ts';

/**
 * Fails if the result of `ours` differs from the JVM's for any case. `reduce` selects the part of the JVM's outcome to
 * compare.
 */
export async function compareWithJvm<C extends OracleCase>(
  t: TestContext,
  cases: readonly C[],
  ours: (one: C) => unknown,
  reduce: (outcome: OracleOutcome) => unknown = textOnly,
): Promise<void> {
  const theirs = await recordedFromJvm(t, [cases, ORACLE_SOURCE, reduce], async (jvm) =>
    (await askOracle(jvm, cases)).map(reduce),
  );
  const pairs = cases.map((one, index) => ({ case: one, ours: outcomeOf(() => ours(one)), theirs: theirs[index] }));
  assert.deepEqual(
    pairs.filter((pair) => JSON.stringify(pair.ours) !== JSON.stringify(pair.theirs)),
    [],
  );
  t.diagnostic(`${cases.length} cases`);
}

/** Removes the error code from an outcome. */
function textOnly(outcome: OracleOutcome): unknown {
  return 'ok' in outcome ? outcome : { error: outcome.error };
}

function outcomeOf(run: () => unknown): unknown {
  try {
    const value = run();
    return typeof value === 'object' && value !== null && 'error' in value ? value : { ok: value };
  } catch (error) {
    if (error instanceof ConfigError) return { error: error.message };
    throw error;
  }
}

export function mapOf<T>(record: Readonly<Record<string, T>> = {}): Map<string, T> {
  return new Map(Object.entries(record));
}
