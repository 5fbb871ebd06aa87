/**
 * `npm run pack`: builds the tarballs that are published to npm, and prints their paths. published.ts lists the
 * packages.
 *
 * Usage: node tools/pack/main.ts [DIRECTORY [BUNDLE [REPOSITORY]]]
 *   DIRECTORY   output directory; default: dist/npm
 *   BUNDLE      directory of the bundle from `npm run build`; default: dist
 *   REPOSITORY  URL of the repository, which npm compares with the provenance; default: none
 */
import { execFileSync } from 'node:child_process';
import { cpSync, globSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { libraryDeclarations } from './declarations.ts';
import { writeLibrary } from './library.ts';
import { programManifest } from './manifest.ts';
import { copyManual } from './manual.ts';
import { BUNDLED_DEPENDENCIES, dependenciesOf, PROGRAM, PUBLISHED } from './published.ts';
import { withoutUnpublished } from './unpublished.ts';
import { directoryOf, LEGAL_FILES, manifestOf, root } from './workspaces.ts';

const directory = resolve(process.argv[2] ?? join(root, 'dist', 'npm'));
const bundle = resolve(process.argv[3] ?? join(root, 'dist'));
const repository = process.argv[4] && { type: 'git', url: `git+${process.argv[4]}.git` };

/** Returns the manifest. */
function writeProgram(target: string): object {
  for (const file of globSync('*.mjs', { cwd: bundle })) cpSync(join(bundle, file), join(target, file));
  return programManifest(manifestOf(PROGRAM), dependenciesOf(PROGRAM));
}

rmSync(directory, { recursive: true, force: true });
const declarations = await libraryDeclarations();
const stage = join(directory, 'stage');
const targets: string[] = [];
for (const [name, { manual = `${directoryOf(name)}/README.md` }] of Object.entries(PUBLISHED)) {
  const target = join(stage, basename(name));
  copyManual(root, manual, target, repository ? withoutUnpublished : undefined);
  for (const file of LEGAL_FILES) cpSync(join(root, file), join(target, file));
  for (const bundled of BUNDLED_DEPENDENCIES)
    cpSync(join(root, 'node_modules', bundled, 'LICENSE.md'), join(target, `LICENSE-${bundled}.md`));
  const manifest = name === PROGRAM ? writeProgram(target) : await writeLibrary(name, declarations.get(name)!, target);
  writeFileSync(join(target, 'package.json'), `${JSON.stringify({ ...manifest, repository }, null, 2)}\n`);
  targets.push(target);
}
const printed = execFileSync('npm', ['pack', '--silent', '--no-update-notifier', ...targets], { cwd: directory });
for (const tarball of printed.toString().trim().split('\n')) console.log(join(directory, tarball));
rmSync(stage, { recursive: true });
