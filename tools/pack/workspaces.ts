/** The packages of this repository, by their names on npm. */
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** The fields of a `package.json` that are changed or read here. */
export interface Manifest {
  readonly name: string;
  readonly version: string;
  readonly private?: boolean;
  readonly type?: string;
  readonly engines: { readonly node: string };
  readonly exports?: Readonly<Record<string, string>>;
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly peerDependencies?: Readonly<Record<string, string>>;
  readonly devDependencies?: Readonly<Record<string, string>>;
}

export const root = join(import.meta.dirname, '..', '..');

/** The files at the root that every published artifact must contain. */
export const LEGAL_FILES = ['LICENSE', 'NOTICE'];

const workspaces = new Map(
  globSync('packages/*/*/package.json', { cwd: root }).map((path) => {
    const manifest = JSON.parse(readFileSync(join(root, path), 'utf8')) as Manifest;
    return [manifest.name, { manifest, directory: join(path, '..').replaceAll('\\', '/') }];
  }),
);

export const workspaceNames = [...workspaces.keys()];

export function manifestOf(name: string): Manifest {
  return workspaces.get(name)!.manifest;
}

/** Returns the directory from the root, such as `packages/clients/serde`. */
export function directoryOf(name: string): string {
  return workspaces.get(name)!.directory;
}
