/** The packages of this repository. A workspace is named by its directory below packages/, such as `clients/serde`. */
import { globSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Manifest } from './manifest.ts';

const packages = join(import.meta.dirname, '../../packages');

export const workspaces = globSync('*/*/package.json', { cwd: packages }).map(dirname).sort();

export function manifestOf(workspace: string): Manifest {
  return JSON.parse(readFileSync(join(packages, workspace, 'package.json'), 'utf8')) as Manifest;
}

/** Returns the workspace that has this name on npm. */
export function workspaceOf(name: string): string {
  return workspaces.find((workspace) => manifestOf(workspace).name === name)!;
}
