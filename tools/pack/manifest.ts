/** Derives the `package.json` of a published package from that of its workspace. Pure. */
import type { Manifest } from './workspaces.ts';

type Dependencies = Readonly<Record<string, string>>;

/** Returns the manifest of the program, whose command is the bundled launcher. */
export function programManifest(manifest: Manifest, dependencies: Dependencies): object {
  return { ...withDependencies(manifest, dependencies), bin: { [manifest.name]: './launch.mjs' } };
}

/**
 * Returns the manifest of a bundled library, which both kinds of modules and the oldest settings of TypeScript can use.
 * Bundlers take the condition `module`, and Node does not.
 */
export function libraryManifest(
  manifest: Manifest,
  dependencies: Dependencies,
  hasModules: boolean,
  aliases: readonly string[] = [],
): object {
  const { type: _, ...rest } = withDependencies(manifest, dependencies);
  const entry = {
    ...(hasModules && { module: { types: './index.d.mts', default: './module/index.mjs' } }),
    import: { types: './index.d.mts', default: './index.mjs' },
    require: { types: './index.d.ts', default: './index.js' },
  };

  return {
    ...rest,
    main: './index.js',
    types: './index.d.ts',
    exports: {
      ...Object.fromEntries(['.', ...aliases].map((path) => [path, entry])),
      './package.json': './package.json',
    },
  };
}

/** Peers stay peers. Development dependencies are dropped, because they name private workspaces. */
function withDependencies({ devDependencies: _, ...manifest }: Manifest, dependencies: Dependencies): Manifest {
  const own = Object.entries(dependencies).filter(([name]) => manifest.peerDependencies?.[name] === undefined);
  return { ...manifest, dependencies: Object.fromEntries(own) };
}
