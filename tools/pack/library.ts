/**
 * Bundles a library into one CommonJS file with one file of declarations, and adds an entry point for ECMAScript
 * modules.
 *
 * `index.mjs` loads `index.js`, so that a process that uses both has one copy of the classes, and compiles it once.
 * Bundlers cannot follow that. For them, there are the modules in `module/`, from which they drop what an application
 * does not use.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { join } from 'node:path';
import { type Plugin, rolldown } from 'rolldown';
import { withKafkajsLayout } from './kafkajs-layout.ts';
import { libraryManifest } from './manifest.ts';
import { nodeGuard } from './node-guard.ts';
import { dependenciesOf, externalImportsOf, PUBLISHED } from './published.ts';
import { directoryOf, manifestOf, root } from './workspaces.ts';

/**
 * An old syntax level, so that unsupported versions of Node.js can parse the bundle and reach its guard (see
 * node-guard.ts).
 */
const SYNTAX = 'es2022';
/**
 * `load-bundle.cjs` checks for this mark, because a bundler may have moved the loader next to an application's own
 * `bundle.js`.
 */
const BUNDLE_MARK = '"use strict";"skarab";';

/**
 * Writes `index.js`, which loads `bundle.js`, and `index.mjs`, `module/` and the declarations to the directory
 * `target`. Returns the manifest.
 */
export async function writeLibrary(name: string, declarations: string, target: string): Promise<object> {
  const { hasModules = false, replacesKafkajs, aliases } = PUBLISHED[name]!;
  const names = await writeCode(name, target);
  const load =
    "import { createRequire } from 'node:module';\n\nconst library = createRequire(import.meta.url)('./index.js');\n";
  writeFileSync(join(target, 'index.mjs'), `${load}export const { ${names.join(', ')} } = library;\n`);
  writeFileSync(join(target, 'index.d.ts'), declarations);
  writeFileSync(join(target, 'index.d.mts'), "export * from './index.js';\n");
  const manifest = libraryManifest(manifestOf(name), dependenciesOf(name), hasModules, aliases);
  return replacesKafkajs ? withKafkajsLayout(manifest, names, target) : manifest;
}

/** Returns the names of the exports. */
async function writeCode(name: string, target: string): Promise<readonly string[]> {
  const { hasModules, hasShortNames = false, replacesKafkajs } = PUBLISHED[name]!;
  const bundle = await rolldown({
    input: join(root, directoryOf(name), 'src/index.ts'),
    platform: 'node',
    ...(hasModules ? { external: externalImportsOf(name) } : { plugins: [lateRequires(externalImportsOf(name))] }),
    transform: { target: SYNTAX },
  });

  // Names of functions and classes are kept, so that stacks stay readable.
  const keepNames = { function: true, class: true };
  // Keep the white space: for an uncaught error, Node.js prints the source line, which would otherwise be hundreds of
  // kilobytes long.
  const codegen = { removeWhitespace: false };

  const { output } = await bundle.generate({
    format: 'cjs',
    codeSplitting: false,
    // Node prints a warning for `import()` in a script that `load-bundle.cjs` has compiled.
    dynamicImportInCjs: false,
    minify: { compress: { keepNames }, mangle: hasShortNames && { keepNames }, codegen },
    comments: false,
  });
  const [{ code, exports }] = output;
  writeFileSync(join(target, 'bundle.js'), `${BUNDLE_MARK}\n${inAscii(replacesKafkajs ? withoutRequire(code) : code)}`);

  if (hasModules)
    await bundle.write({
      dir: join(target, 'module'),
      format: 'esm',
      entryFileNames: 'index.mjs',
      chunkFileNames: '[name]-[hash].mjs',
      comments: { annotation: true, jsdoc: false, legal: false },
    });

  const loader = readFileSync(join(import.meta.dirname, 'load-bundle.cjs'), 'utf8');
  writeFileSync(
    join(target, 'index.js'),
    `"use strict";\n${nodeGuard(name, manifestOf(name).engines.node)}\n\n${loader}`,
  );
  return exports;
}

/**
 * Keeps imports outside the bundle, and loads each when its importer first runs. Otherwise the bundle would load all of
 * them at startup, even those of features that are loaded on demand.
 */
function lateRequires(isExternal: (specifier: string) => boolean): Plugin {
  const prefix = '\0require:';
  return {
    name: 'late-requires',
    resolveId: {
      filter: { id: /^(?!\.|node:)/ },
      handler(id, importer) {
        if (!isExternal(id)) return null;
        return importer?.startsWith(prefix) ? { id, external: true } : `${prefix}${id}.cjs`;
      },
    },
    load: {
      filter: { id: /require:/ },
      handler: (id) => `module.exports = require('${id.slice(prefix.length, -'.cjs'.length)}');`,
    },
  };
}

/**
 * Returns the code with `process.getBuiltinModule` in place of `require` for the modules of Node, so that bundlers can
 * turn it into an ECMAScript module.
 */
function withoutRequire(code: string): string {
  return code.replaceAll(/\brequire\((["`])([\w:/]+)\1\)/g, (call, _quote, name: string) =>
    isBuiltin(name) ? `process.getBuiltinModule("${name}")` : call,
  );
}

/**
 * Escapes all non-ASCII characters, because V8 needs twice the memory for a source file that contains one beyond
 * Latin-1.
 */
function inAscii(code: string): string {
  return code.replaceAll(/[^\n -~\t]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);
}
