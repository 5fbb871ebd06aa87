/**
 * `npm run pack`: builds the tarballs that are published to npm, and prints their paths.
 *
 * Libraries are published as JavaScript with declarations, because Node does not strip types below `node_modules`. `skarab` is published as the
 * bundle, which starts faster. `@skarab/client`, `@skarab/kafkajs`, `@skarab/serde` and `@skarab/testing` are published as one file with its declarations, for ECMAScript
 * modules and CommonJS.
 *
 * Usage: node tools/pack/main.ts [DIRECTORY [BUNDLE]]
 *   DIRECTORY   output directory; default: dist/npm
 *   BUNDLE      directory of the bundle from `npm run build`; default: dist
 */

import { execFileSync } from 'node:child_process';
import { chmodSync, cpSync, globSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { withKafkajsLayout } from './kafkajs-layout.ts';
import { bundleLibrary } from './library.ts';
import { libraryManifest, type Manifest, publishedManifest, withJavaScriptImports } from './manifest.ts';
import { manifestOf, workspaceOf, workspaces } from './workspaces.ts';

const root = join(import.meta.dirname, '..', '..');
const bundle = resolve(process.argv[3] ?? join(root, 'dist'));
const directory = resolve(process.argv[2] ?? join(root, 'dist', 'npm'));
const PROGRAM = 'skarab';
const KAFKAJS = '@skarab/kafkajs';
/** It contains a whole broker, and every test file loads it. */
const TESTING = '@skarab/testing';
/** Published as one file each, for ECMAScript modules and CommonJS, with the directories that their READMEs link to. */
const LIBRARIES: Readonly<Record<string, readonly string[]>> = {
  '@skarab/client': ['docs/client', 'examples/client', 'examples/kafkajs'],
  [KAFKAJS]: ['docs/client', 'examples/kafkajs'],
  '@skarab/serde': ['docs/client', 'examples/schemas'],
  [TESTING]: ['docs/testing', 'docs/client', 'examples'],
};
/** Applications that use these are often bundled. @skarab/kafkajs has the layout of kafkajs instead. */
const WITH_MODULES = ['@skarab/client', '@skarab/serde'];
/** The search for a newer npm takes seconds for each package. */
const env = { ...process.env, npm_config_update_notifier: 'false' };

/** Compiles the sources of all packages, without tests, to `<to>/<package>/src`. */
function compile(to: string): void {
  const config = join(to, 'tsconfig.json');
  const compilerOptions = {
    noEmit: false,
    // What the oldest supported Node understands.
    target: 'es2024',
    declaration: true,
    stripInternal: true,
    rewriteRelativeImportExtensions: true,
    rootDir: join(root, 'packages'),
    outDir: to,
    typeRoots: [join(root, 'node_modules', '@types')],
  };
  const include = [join(root, 'packages/*/*/src/**/*.ts')];
  const exclude = [
    join(root, 'packages/*/*/src/**/*.test.ts'),
    join(root, 'packages/programs/bench'),
    join(root, 'packages/programs/sim'),
  ];
  const project = { extends: join(root, 'tsconfig.json'), compilerOptions, include, exclude };
  writeFileSync(config, JSON.stringify(project));
  execFileSync(join(root, 'node_modules/.bin/tsc'), ['-p', config], { stdio: 'inherit' });
  for (const path of globSync('**/*.d.ts', { cwd: to })) {
    const file = join(to, path);
    writeFileSync(file, withJavaScriptImports(readFileSync(file, 'utf8')));
  }
}

/** Assembles the published package of one workspace below `stage` and returns its directory. Its README omits the files of the sources, and its links lead into the package. */
async function assemble(stage: string, compiled: string, workspace: string): Promise<string> {
  const source = join(root, 'packages', workspace);
  const manifest = manifestOf(workspace);
  const target = join(stage, basename(workspace));
  mkdirSync(target, { recursive: true });
  const [readme] = readFileSync(join(source, 'README.md'), 'utf8').split('\n## Files\n');
  writeFileSync(join(target, 'README.md'), `${readme!.trimEnd().replaceAll('](../../../', '](./')}\n`);
  const filter = (path: string): boolean => basename(path) !== 'node_modules';
  for (const linked of LIBRARIES[manifest.name] ?? [])
    cpSync(join(root, linked), join(target, linked), { recursive: true, filter });
  cpSync(join(root, 'LICENSE'), join(target, 'LICENSE'));
  const published = await addCode(manifest, workspace, compiled, target);
  writeFileSync(join(target, 'package.json'), `${JSON.stringify(published, null, 2)}\n`);
  return target;
}

/** Adds the JavaScript and the declarations of a package; returns its manifest. */
async function addCode(manifest: Manifest, workspace: string, compiled: string, target: string): Promise<object> {
  if (manifest.name === PROGRAM) {
    for (const file of readdirSync(bundle).filter((name) => name.endsWith('.mjs')))
      cpSync(join(bundle, file), join(target, file));
    chmodSync(join(target, 'launch.mjs'), 0o755);
    return publishedManifest(manifest, externalDependencies(manifest));
  }
  if (manifest.name in LIBRARIES) {
    const dependencies = externalDependencies(manifest);
    const external = Object.keys(dependencies);
    const { name, engines } = manifest;
    const hasModules = WITH_MODULES.includes(name);
    const names = await bundleLibrary(
      {
        name,
        engines: engines.node,
        packages: join(root, 'packages'),
        compiled,
        workspace,
        external,
        hasModules,
        hasShortNames: name === TESTING,
        avoidsRequire: name === KAFKAJS,
      },
      target,
    );
    const published = libraryManifest(manifest, dependencies, hasModules);
    return manifest.name === KAFKAJS ? withKafkajsLayout(published, names, target) : published;
  }
  cpSync(join(compiled, workspace, 'src'), join(target, 'lib'), { recursive: true });
  return publishedManifest(manifest, manifest.dependencies);
}

/** Returns the dependencies of a package and its workspaces that a bundle does not contain. */
function externalDependencies({ dependencies = {} }: Manifest): Record<string, string> {
  const found: Record<string, string> = {};
  for (const [name, version] of Object.entries(dependencies)) {
    if (name.startsWith('@skarab/')) Object.assign(found, externalDependencies(manifestOf(workspaceOf(name))));
    else found[name] = version;
  }
  return found;
}

async function main(): Promise<void> {
  const stage = join(directory, 'stage');
  const compiled = join(directory, 'compiled');
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(stage, { recursive: true });
  mkdirSync(compiled, { recursive: true });
  compile(compiled);
  for (const workspace of workspaces) {
    if (manifestOf(workspace).private === true) continue;
    const target = await assemble(stage, compiled, workspace);
    const printed = execFileSync('npm', ['pack', '--silent', '--pack-destination', directory], { cwd: target, env });
    console.log(join(directory, printed.toString().trim()));
  }
  rmSync(stage, { recursive: true });
  rmSync(compiled, { recursive: true });
}

await main();
