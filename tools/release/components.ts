/** The third-party software inside an executable, taken from the modules that the bundler has kept. */
import { relative } from 'node:path';
import { root } from '../pack/workspaces.ts';
import { embedded } from './embedded.ts';
import { type LockedPackage, lockedAt } from './locked-package.ts';
import type { Target } from './targets.ts';

export interface Component extends LockedPackage {
  /** Its name on npm. */
  readonly name: string;
  /** The directory with its licence, from the root. */
  readonly directory: string;
}

/** Returns the npm packages with code in the executable, sorted, each version once. Node itself is not among them. */
export async function componentsOf({ addonPackage }: Target): Promise<Component[]> {
  const { modules } = await embedded();
  const paths = modules.filter((path) => !path.startsWith('\0')).map((path) => relative(root, path));
  const directories = new Set(paths.flatMap((path) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path) ?? []));
  const components = [...directories].sort().map((directory) => {
    return { ...lockedAt(directory), name: directory.split('node_modules/').at(-1)!, directory };
  });
  // Take the licence from the main package, because the platform package has only the binary.
  const directory = 'node_modules/@node-rs/crc32';
  components.push({ ...lockedAt(`node_modules/${addonPackage}`), name: addonPackage, directory });
  const byId = new Map(components.map((component) => [`${component.name}@${component.version}`, component]));
  return [...byId.keys()].sort().map((id) => byId.get(id)!);
}
