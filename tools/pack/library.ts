/**
 * Bundles a library into one CommonJS file with one file of declarations, and adds an entry point for ECMAScript modules.
 *
 * `index.mjs` loads `index.js`, so that a process that uses both has one copy of the classes, and compiles it once. Bundlers cannot follow that. For
 * them, there are the modules in `module/`, from which they drop what an application does not use.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { join } from 'node:path';
import { type Plugin, rolldown } from 'rolldown';
import { dts } from 'rolldown-plugin-dts';
import { nodeGuard } from './node-guard.ts';

/** Old, so that unsupported versions of Node can parse the bundle and reach its guard (see node-guard.ts). */
const SYNTAX = 'es2022';
/** `load-bundle.cjs` looks for it, because a bundler may have moved that file beside a `bundle.js` of an application. */
const BUNDLE_MARK = '"use strict";"skarab";';
/** Declares the types that `await using` needs. */
const DISPOSABLE = '/// <reference lib="esnext.disposable" />\n';
import { workspaceOf } from './workspaces.ts';

export interface Library {
  readonly name: string;
  /** The range of supported Node versions, such as `>=22.15`. */
  readonly engines: string;
  /** The directory of the workspaces, which contains the sources. */
  readonly packages: string;
  /** The directory with the declarations of all workspaces. */
  readonly compiled: string;
  readonly workspace: string;
  /** Packages that stay outside the bundle. */
  readonly external: readonly string[];
  /** Whether to write `module/`. */
  readonly hasModules: boolean;
  /** Whether variables get short names. That halves the time to parse the bundle, but the names appear in the texts of TypeErrors. */
  readonly hasShortNames: boolean;
  /** Whether the bundle must work without `require` for Node's modules, because bundlers turn it into an ECMAScript module. */
  readonly avoidsRequire: boolean;
}

/**
 * Writes `index.js`, which loads `bundle.js`, `index.mjs`, `module/`, `index.d.ts` and `index.d.mts` to the directory `target`. Returns the names of the
 * exports.
 */
export async function bundleLibrary(library: Library, target: string): Promise<readonly string[]> {
  const names = await bundleCode(library, target);
  const load =
    "import { createRequire } from 'node:module';\n\nconst library = createRequire(import.meta.url)('./index.js');\n";
  writeFileSync(join(target, 'index.mjs'), `${load}export const { ${names.join(', ')} } = library;\n`);
  await bundleDeclarations(library, target);
  writeFileSync(join(target, 'index.d.mts'), "export * from './index.js';\n");
  return names;
}

/** Returns the names of the exports. */
async function bundleCode(library: Library, target: string): Promise<readonly string[]> {
  const { name, engines, packages, workspace, external, hasModules, hasShortNames, avoidsRequire } = library;
  const bundle = await rolldown({
    input: join(packages, workspace, 'src/index.ts'),
    platform: 'node',
    external: withSubpaths(external),
    transform: { target: SYNTAX },
  });
  // Names of functions and classes are kept, so that stacks stay readable.
  const keepNames = { function: true, class: true };
  // For an error that nobody catches, Node prints the line that has thrown it. Without white space, that would be hundreds of kilobytes.
  const codegen = { removeWhitespace: false };
  const { output } = await bundle.generate({
    format: 'cjs',
    codeSplitting: false,
    // Node prints a warning for `import()` in a script that `load-bundle.cjs` has compiled. Only jose needs it: Jest cannot require that module.
    dynamicImportInCjs: external.includes('jose'),
    minify: { compress: { keepNames }, mangle: hasShortNames && { keepNames }, codegen },
    comments: false,
  });
  const [{ code, exports }] = output;
  writeFileSync(join(target, 'bundle.js'), `${BUNDLE_MARK}\n${inAscii(avoidsRequire ? withoutRequire(code) : code)}`);
  if (hasModules)
    await bundle.write({
      dir: join(target, 'module'),
      format: 'esm',
      entryFileNames: 'index.mjs',
      chunkFileNames: '[name]-[hash].mjs',
      comments: { annotation: true, jsdoc: false, legal: false },
    });
  const loader = readFileSync(join(import.meta.dirname, 'load-bundle.cjs'), 'utf8');
  writeFileSync(join(target, 'index.js'), `"use strict";\n${nodeGuard(name, engines)}\n\n${loader}`);
  return exports;
}

/** Returns the code with `process.getBuiltinModule` in place of `require` for the modules of Node. */
function withoutRequire(code: string): string {
  return code.replaceAll(/\brequire\((["`])([\w:/]+)\1\)/g, (call, _quote, name: string) =>
    isBuiltin(name) ? `process.getBuiltinModule("${name}")` : call,
  );
}

/** Escapes all other characters: V8 needs twice the memory for a source file that contains one beyond Latin-1. */
function inAscii(code: string): string {
  return code.replaceAll(/[^\n -~\t]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

/** Returns patterns for imports of these packages: `ajv`, `ajv/dist/2020.js`. */
function withSubpaths(names: readonly string[]): RegExp[] {
  return names.map((name) => new RegExp(`^${name}(?:/|$)`));
}

async function bundleDeclarations({ packages, compiled, workspace, external }: Library, target: string): Promise<void> {
  const bundle = await rolldown({
    input: { index: join(compiled, workspace, 'src/index.d.ts') },
    plugins: [workspaceDeclarations(packages, compiled), dts({ dtsInput: true, tsconfig: false })],
    external: [/^node:/, ...withSubpaths(external)],
  });
  const { output } = await bundle.generate({ format: 'esm' });
  writeFileSync(join(target, 'index.d.ts'), DISPOSABLE + output[0].code);
}

/** Resolves `@skarab/x` to the declarations of that workspace. */
function workspaceDeclarations(packages: string, compiled: string): Plugin {
  return {
    name: 'workspace-declarations',
    resolveId: {
      // Before the plugin for declarations, which would find the sources if the directory is inside this repository.
      order: 'pre',
      handler(id) {
        const [, name, entry] = /^(@skarab\/[^/]+)(\/.+)?$/.exec(id) ?? [];
        if (name === undefined) return null;
        const workspace = workspaceOf(name);
        const { exports } = JSON.parse(readFileSync(join(packages, workspace, 'package.json'), 'utf8'));
        return join(compiled, workspace, exports[`.${entry ?? ''}`].replace(/\.ts$/, '.d.ts'));
      },
    },
  };
}
