/**
 * `npm run check:layers`: checks the structure of the working tree and prints one line per finding. Exits with code 1
 * if one is an error.
 *
 * Usage: node tools/check/layers.ts [ROOT]
 */

import { dirname, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { checkCycles } from './cycles.ts';
import { checkGlossary } from './glossary.ts';
import { checkLock } from './lock.ts';
import { checkMentions } from './mentions.ts';
import {
  checkAmbientTime,
  checkDeclaredImports,
  checkLayers,
  checkPackages,
  checkPurity,
  checkRelativeImports,
  checkSpreadLiterals,
  checkTestDependencies,
  type Rule,
} from './rules.ts';
import { checkSizes } from './sizes.ts';
import { checkDeterministicTests } from './test-rules.ts';
import { type Finding, readWorkspace, type Workspace } from './workspace.ts';
import { checkWrapping } from './wrapping.ts';

const rules: readonly Rule[] = [
  checkPackages,
  checkLayers,
  checkRelativeImports,
  checkCycles,
  checkDeclaredImports,
  checkTestDependencies,
  checkPurity,
  checkAmbientTime,
  checkSpreadLiterals,
  checkDeterministicTests,
  checkMentions,
  checkGlossary,
  checkWrapping,
  checkLock,
  checkSizes,
];

/** Returns all findings. Warnings come first, so that errors are at the end of the output. */
export function findingsOf(workspace: Workspace): Finding[] {
  const found = rules.flatMap((rule) => rule(workspace));
  return [...found.filter(({ level }) => level === 'warning'), ...found.filter(({ level }) => level === 'error')];
}

if (import.meta.main) {
  const root = resolve(process.argv[2] ?? resolve(dirname(fileURLToPath(import.meta.url)), '../..'));
  const workspace = readWorkspace(root);
  const found = findingsOf(workspace);
  for (const { level, where, what } of found) console.log(`${level}: ${where}: ${what}`);
  const errors = found.filter(({ level }) => level === 'error').length;
  console.log(
    `layers: ${workspace.files.length} files, ${workspace.packages.length} packages, ${errors} errors, ${found.length - errors} warnings`,
  );
  process.exitCode = errors === 0 ? 0 : 1;
}
