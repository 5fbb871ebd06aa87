/**
 * Writes the API reference in docs/api from the packed declarations, and reports exports without a docstring. With
 * `--check`, it only checks that the reference is up to date. `npm run docs` and `npm run check:api` run it.
 */

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { wrapFile } from '../format/wrap.ts';
import { libraryDeclarations } from '../pack/declarations.ts';
import { root } from '../pack/workspaces.ts';
import { missingDocstrings } from './docstrings.ts';
import { renderPage } from './page.ts';
import { publicApiOf } from './public-api.ts';

const faults: string[] = [];
for (const [library, declarations] of await libraryDeclarations()) {
  const api = publicApiOf(declarations);
  faults.push(...missingDocstrings(library, api).map((fault) => `${library}: ${fault}`));
  const name = `docs/api/${basename(library)}.md`;
  const [path, page] = [join(root, name), wrapFile(name, renderPage(library, api))];
  if (existsSync(path) && readFileSync(path, 'utf8') === page) continue;
  if (process.argv.includes('--check')) faults.push(`${name} is out of date: run \`npm run docs\``);
  else {
    writeFileSync(path, page);
    console.log(`wrote ${name}`);
  }
}
for (const fault of faults) console.error(fault);
process.exitCode = faults.length === 0 ? 0 : 1;
