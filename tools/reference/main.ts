/**
 * Writes the API reference in docs/api from the packed declarations, and reports exports without a docstring and public
 * names that are gone. With `--check`, it only checks that the reference is up to date. `npm run docs` and
 * `npm run check:api` run it.
 */

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { wrapFile } from '../format/wrap.ts';
import { libraryDeclarations } from '../pack/declarations.ts';
import { root } from '../pack/workspaces.ts';
import { missingDocstrings } from './docstrings.ts';
import { renderPage } from './page.ts';
import { publicApiOf } from './public-api.ts';
import { PUBLIC_NAMES, readPublicNames, revisePublicNames } from './public-names.ts';

const faults: string[] = [];

function update(name: string, text: string): void {
  const path = join(root, name);
  if (existsSync(path) && readFileSync(path, 'utf8') === text) return;
  if (process.argv.includes('--check')) faults.push(`${name} is out of date: run \`npm run docs\``);
  else {
    writeFileSync(path, text);
    console.log(`wrote ${name}`);
  }
}

for (const [library, declarations] of await libraryDeclarations()) {
  const api = publicApiOf(declarations);
  faults.push(...missingDocstrings(library, api).map((fault) => `${library}: ${fault}`));
  const name = `docs/api/${basename(library)}.md`;
  update(name, wrapFile(name, renderPage(library, api)));
}

const revised = revisePublicNames(readFileSync(join(root, PUBLIC_NAMES), 'utf8'), readPublicNames(root));
faults.push(...revised.faults);
update(PUBLIC_NAMES, revised.list);

for (const fault of faults) console.error(fault);
process.exitCode = faults.length === 0 ? 0 : 1;
