/**
 * Defines tests that break a rule and run simulations until one fails.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { run, scenarioNamed } from '../src/index.ts';

const MAX_RUNS = 300;

export interface Mutation {
  /** Scenarios that must detect the broken rule. They are run alternately. */
  readonly scenarios: readonly string[];
  /** First seed, chosen so that few runs are needed; default: 1. */
  readonly firstSeed?: number;
  /** Breaks the rule; returns a function that restores it. */
  readonly make: () => () => void;
}

/** Replaces a method of a class; returns a function that restores it. */
export function patch<T extends object>(target: T, name: keyof T & string, value: unknown): () => void {
  const original = Object.getOwnPropertyDescriptor(target, name)!;
  Object.defineProperty(target, name, { value, configurable: true, writable: true });
  return () => Object.defineProperty(target, name, original);
}

/** Defines a test for each mutation, which succeeds if a run fails in any way. */
export function testMutations(mutations: Readonly<Record<string, Mutation>>): void {
  for (const [name, { scenarios, firstSeed = 1, make }] of Object.entries(mutations)) {
    test(`detects that ${name}`, async (t) => {
      const undo = make();
      let found: string | undefined;
      try {
        for (let i = 0; i < MAX_RUNS && found === undefined; i++) {
          const scenario = scenarios[i % scenarios.length]!;
          const seed = firstSeed + Math.floor(i / scenarios.length);
          found = await run(scenarioNamed(scenario), seed).then(
            () => undefined,
            (error: unknown) => `run ${i + 1}, ${scenario} ${seed}: ${error}`,
          );
        }
      } finally {
        undo();
      }
      assert.ok(found !== undefined, `not detected in ${MAX_RUNS} runs`);
      t.diagnostic(found.slice(0, 300));
    });
  }
}
