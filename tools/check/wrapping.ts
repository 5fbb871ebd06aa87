/** Reports comments and Markdown that `npm run format` would wrap. */
import { wrapFile } from '../format/wrap.ts';
import type { Finding, Workspace } from './workspace.ts';

export function checkWrapping(workspace: Workspace): Finding[] {
  return workspace.files
    .filter(({ path, text }) => wrapFile(path, text) !== text)
    .map(({ path }) => ({ where: path, what: 'has prose beyond 120 columns: run `npm run format`' }));
}
