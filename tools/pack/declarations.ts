/** Produces the `index.d.ts` of each published library, which is all that the editor of a user knows about it. */
import { execFileSync } from 'node:child_process';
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
  compile(compiled.path);
  const declarations = new Map<string, string>();
  for (const name of LIBRARIES) {
    const bundle = await rolldown({
      input: { index: join(compiled.path, directoryOf(name), 'src/index.d.ts') },
      plugins: [compiledImports(compiled.path), dts({ dtsInput: true, tsconfig: false })],
      external: externalImportsOf(name),
    });
    const { output } = await bundle.generate({ format: 'esm' });
    declarations.set(name, DISPOSABLE + withDocstringsOnOwnLines(output[0].code));
  }
  return declarations;
}

/** In object types, the plugin prints a docstring at the end of the line before its member, where TypeScript ignores it. */
function withDocstringsOnOwnLines(code: string): string {
  return code.replaceAll(/([;{,]) *(?=\/\*\*)/g, '$1\n  ').replaceAll(/(\/\*\*.*?\*\/)(?=\w)/g, '$1\n  ');
}

/** Writes a declaration file for each source file, at the same path below `to`. */
function compile(to: string): void {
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
  execFileSync(process.execPath, [join(root, 'node_modules/typescript/bin/tsc'), '-p', to], { stdio: 'inherit' });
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
