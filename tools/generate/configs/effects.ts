/**
 * The tests that show what each configuration does, as listed in effects.txt.
 *
 *   node tools/generate/configs/effects.ts       (part of `npm run check`; exits with code 1 if a configuration has none)
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { inertGroupReason, inertReason, refusedReason } from '@skarab/config';
import {
  brokerDocumentation,
  clientMetricsDocumentation,
  groupDocumentation,
  topicDocumentation,
} from '@skarab/config/documentation';
import { inheritedNames } from './unread.ts';

const root = fileURLToPath(new URL('../../..', import.meta.url));

export interface EffectTest {
  /** Path from the root of the repository. */
  readonly file: string;
  /** A part of the test's name, as in the source. */
  readonly name: string;
}

/** Returns the test of each configuration. */
export function effectTests(): Map<string, EffectTest> {
  const tests = new Map<string, EffectTest>();
  let file = '';
  let name = '';
  for (const line of readFileSync(new URL('effects.txt', import.meta.url), 'utf8').split('\n')) {
    if (line === '' || line.startsWith('#')) continue;
    const text = line.trim();
    const depth = line.indexOf(text);
    if (depth === 0) file = text;
    else if (depth === 2) name = text;
    else for (const config of text.split(' ')) tests.set(config, { file, name });
  }
  return tests;
}

/** Returns a sentence for each configuration without a test, and for each entry of effects.txt that is wrong. */
function problems(): string[] {
  const tests = effectTests();
  const expected = new Set([
    ...Object.keys(brokerDocumentation).filter(hasOwnEffect),
    ...Object.keys(topicDocumentation),
    ...Object.keys(groupDocumentation).filter((name) => inertGroupReason(name) === undefined),
    ...Object.keys(clientMetricsDocumentation),
  ]);
  const missing = [...expected].filter((name) => !tests.has(name)).map((name) => `${name} has no test in effects.txt`);
  const wrong = [...tests].flatMap(([config, { file, name }]) => {
    if (!expected.has(config)) return [`${config} needs no test, but has one in effects.txt`];
    return contains(file, name) ? [] : [`${file} has no test '${name}' for ${config}`];
  });
  return [...missing, ...wrong];
}

const inherited = inheritedNames();

function hasOwnEffect(name: string): boolean {
  return (inertReason(name) ?? refusedReason(name)) === undefined && !inherited.has(name);
}

function contains(file: string, text: string): boolean {
  try {
    return readFileSync(join(root, file), 'utf8').includes(text);
  } catch {
    return false;
  }
}

if (import.meta.main) {
  const found = problems();
  for (const problem of found) console.error(problem);
  process.exitCode = found.length === 0 ? 0 : 1;
}
