/** Produces the `index.d.ts` of each published library, which is all that the editor of a user knows about it. */
import { spawnSync } from 'node:child_process';
import { mkdtempDisposableSync, realpathSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { type Plugin, rolldown } from 'rolldown';
import { dts } from 'rolldown-plugin-dts';
import { externalImportsOf, LIBRARIES } from './published.ts';
import { directoryOf, manifestOf, root } from './workspaces.ts';

/** Declares the types that `await using` needs. */
const DISPOSABLE = '/// <reference lib="esnext.disposable" />\n';

/** Returns the text of the declarations, by the name of the library. Members marked as internal are left out. */
export async function libraryDeclarations(): Promise<Map<string, string>> {
  using compiled = mkdtempDisposableSync(join(realpathSync(tmpdir()), 'skarab-declarations-'));
  const complaints = compile(compiled.path);
  const declarations = new Map<string, string>();
  for (const name of LIBRARIES) {
    const bundle = await rolldown({
      input: { index: join(compiled.path, directoryOf(name), 'src/index.d.ts') },
      plugins: [compiledImports(compiled.path), dts({ dtsInput: true, tsconfig: false })],
      external: externalImportsOf(name),
    });
    const { output } = await bundle.generate({ format: 'esm' }).catch((cause) => {
      throw new Error(`cannot bundle the declarations of ${name}; tsc has printed:\n${complaints}`, { cause });
    });
    declarations.set(name, DISPOSABLE + withDocstringsOnOwnLines(output[0].code));
  }
  return declarations;
}

/**
 * In object types, the plugin prints a docstring at the end of the line before its member, where TypeScript ignores it.
 */
function withDocstringsOnOwnLines(code: string): string {
  return code.replaceAll(/([;{,]) *(?=\/\*\*)/g, '$1\n  ').replaceAll(/(\*\/)(?=\w)/g, '$1\n  ');
}

/**
 * Writes a declaration file for each source file, at the same path below `to`, and returns the output of tsc. tsc skips
 * a file whose inferred types it cannot print, which matters only if a library exports them.
 */
function compile(to: string): string {
  const project = {
    extends: join(root, 'tsconfig.json'),
    compilerOptions: {
      noEmit: false,
      // `npm run check:types` checks the types.
      noCheck: true,
      declaration: true,
      emitDeclarationOnly: true,
      stripInternal: true,
      rootDir: root,
      outDir: to,
      typeRoots: [join(root, 'node_modules/@types')],
    },
    include: [join(root, 'packages/*/*/src/**/*.ts')],
    exclude: [join(root, '**/*.test.ts'), join(root, 'packages/programs/bench'), join(root, 'packages/programs/sim')],
  };

  writeFileSync(join(to, 'tsconfig.json'), JSON.stringify(project));
  const { stdout, stderr } = spawnSync(process.execPath, [join(root, 'node_modules/typescript/bin/tsc'), '-p', to]);
  return `${stdout}${stderr}`;
}

/** Resolves imports of source files and of workspaces to their declarations. */
function compiledImports(compiled: string): Plugin {
  const declarationOf = (...path: string[]): string => join(...path).replace(/\.ts$/, '.d.ts');
  return {
    name: 'compiled-imports',
    resolveId: {
      order: 'pre',
      handler(specifier, importer) {
        if (specifier.startsWith('.')) return declarationOf(dirname(importer!), specifier);
        const [, name, entry = ''] = /^(@skarab\/[^/]+)(\/.+)?$/.exec(specifier) ?? [];
        if (name === undefined) return null;
        return declarationOf(compiled, directoryOf(name), manifestOf(name).exports![`.${entry}`]!);
      },
    },
  };
}
