/**
 * The part of `npm run format` that wraps comments and Markdown. `npm run check:layers` reports what it would change.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readWorkspace } from '../check/workspace.ts';
import { wrapFile } from './wrap.ts';

const root = join(import.meta.dirname, '..', '..');

for (const { path, text } of readWorkspace(root).files) {
  const wrapped = wrapFile(path, text);
  if (wrapped !== text) writeFileSync(join(root, path), wrapped);
}
