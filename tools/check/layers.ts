/**
 * `npm run check:layers`: checks the structure of the working tree and prints one line per finding. Exits with code 1
 * if there are any.
 *
 * Usage: node tools/check/layers.ts [ROOT]
 */

import { dirname, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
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
import { checkDeterministicTests } from './test-rules.ts';
import { type Finding, readWorkspace, type Workspace } from './workspace.ts';
import { checkWrapping } from './wrapping.ts';

const rules: readonly Rule[] = [
  checkPackages,
  checkLayers,
  checkRelativeImports,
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
];

export function findingsOf(workspace: Workspace): Finding[] {
  return rules.flatMap((rule) => rule(workspace));
}

if (import.meta.main) {
  const root = resolve(process.argv[2] ?? resolve(dirname(fileURLToPath(import.meta.url)), '../..'));
  const workspace = readWorkspace(root);
  const found = findingsOf(workspace);
  for (const { where, what } of found) console.log(`error: ${where}: ${what}`);
  console.log(`layers: ${workspace.files.length} files, ${workspace.packages.length} packages, ${found.length} errors`);
  process.exitCode = found.length === 0 ? 0 : 1;
}
