/**
 * Rules for packages, their imports and pure code, as functions from the workspace to findings. layers.ts runs them.
 */
import { basename, dirname, join, normalize } from 'node:path/posix';
import { forbiddenImport, layers } from './layer-table.ts';
import { blankLiterals, type Import, importsOf, lineOf } from './source-text.ts';
import {
  type Finding,
  isTest,
  type Manifest,
  type Package,
  packageDirectoryOf,
  projectManifestOf,
  type SourceFile,
  typeScriptFiles,
  type Workspace,
} from './workspace.ts';

export type Rule = (workspace: Workspace) => Finding[];

const error = (where: string, what: string): Finding => ({ where, what });

/** Returns `@scope/name` or `name` of a bare specifier. */
const packageNameOf = (specifier: string): string => specifier.split('/', specifier.startsWith('@') ? 2 : 1).join('/');

/** Every package has a layer, a README and a complete manifest. */
export const checkPackages: Rule = (workspace) => {
  const paths = new Set(workspace.files.map((file) => file.path));
  return workspace.packages.flatMap(({ directory, manifest }) => {
    const where = `packages/${directory}`;
    const wrong: string[] = [];
    if (layers[directory] === undefined) wrong.push('has no layer in tools/check/layer-table.ts');
    if (!paths.has(`${where}/README.md`)) wrong.push('has no README.md');
    const name = directory === 'programs/cli' ? 'skarab' : `@skarab/${basename(directory)}`;
    if (manifest.name !== name) wrong.push(`package.json "name" must be ${name}`);
    for (const field of ['description', 'license'] as const)
      if (!manifest[field]) wrong.push(`package.json has no "${field}"`);
    if (manifest.exports === undefined && manifest.bin === undefined)
      wrong.push('package.json has neither "exports" nor "bin"');
    return wrong.map((what) => error(where, what));
  });
};

/** Relative imports stay inside their package, except that tests may import from tests/ and tools/. */
export const checkRelativeImports: Rule = (workspace) =>
  typeScriptFiles(workspace, true).flatMap((file) => {
    const own = packageDirectoryOf(file.path);
    return importsOf(file).flatMap(({ specifier, line }) => {
      if (!specifier.startsWith('.')) return [];
      const target = normalize(join(dirname(file.path), specifier));
      const imported = packageDirectoryOf(target);
      if (imported !== own && imported !== undefined)
        return [error(`${file.path}:${line}`, `reaches into packages/${imported} by a relative path`)];
      if (own === undefined || imported === own || (isTest(file.path) && /^(tests|tools)\//.test(target))) return [];
      return [error(`${file.path}:${line}`, `relative import leaves the package: ${specifier}`)];
    });
  });

/** Bare imports are declared in the package's manifest, and paths of our own packages are exported. */
export const checkDeclaredImports: Rule = (workspace) => {
  const byName = new Map(workspace.packages.map((pkg) => [pkg.manifest.name, pkg]));

  return typeScriptFiles(workspace, true).flatMap((file) => {
    const pkg = workspace.packages.find(({ directory }) => directory === packageDirectoryOf(file.path));
    const allowed = new Set([
      ...productDependencies(pkg?.manifest ?? {}),
      ...(isTest(file.path)
        ? [
            ...Object.keys((pkg?.manifest ?? projectManifestOf(workspace, file.path)).devDependencies ?? {}),
            ...rootDependencies(workspace.manifest),
          ]
        : []),
    ]);

    const check = ({ specifier, line }: Import): Finding[] => {
      if (specifier.startsWith('.') || specifier.startsWith('node:') || specifier.startsWith('#')) return [];
      const name = packageNameOf(specifier);
      const target = byName.get(name);
      const where = `${file.path}:${line}`;
      if (target !== undefined && !isExported(target.manifest, specifier.slice(name.length))) {
        return [error(where, `${specifier} is not in the "exports" of ${name}`)];
      }
      const outside = pkg === undefined && target !== undefined;
      if (allowed.has(name) || outside || (name === pkg?.manifest.name && isTest(file.path))) return [];
      return [
        error(where, `${name} is not declared in ${pkg === undefined ? '' : `packages/${pkg.directory}/`}package.json`),
      ];
    };

    return importsOf(file).flatMap(check);
  });
};

const productDependencies = (manifest: Manifest): string[] => [
  ...Object.keys(manifest.dependencies ?? {}),
  ...Object.keys(manifest.optionalDependencies ?? {}),
  ...Object.keys(manifest.peerDependencies ?? {}),
];

const rootDependencies = (manifest: Manifest): string[] => [
  ...productDependencies(manifest),
  ...Object.keys(manifest.devDependencies ?? {}),
];

function isExported(manifest: Manifest, subpath: string): boolean {
  const { exports } = manifest;
  if (exports === undefined) return false;
  if (typeof exports === 'string') return subpath === '';
  return `.${subpath}` in exports;
}

/**
 * A package that only tests import must be a development dependency. knip finds the dependencies that nothing imports.
 */
export const checkTestDependencies: Rule = (workspace) =>
  workspace.packages.flatMap(({ directory, manifest }) => {
    const files = typeScriptFiles(workspace, true).filter((file) => packageDirectoryOf(file.path) === directory);
    const inTests = usedNames(files.filter((file) => isTest(file.path)));
    const inProduct = usedNames(files.filter((file) => !isTest(file.path)));
    return Object.keys(manifest.dependencies ?? {})
      .filter((name) => inTests.has(name) && !inProduct.has(name))
      .map((name) => error(`packages/${directory}/package.json`, `declares ${name}, which only tests import`));
  });

const usedNames = (files: readonly SourceFile[]): Set<string> =>
  new Set(files.flatMap((file) => importsOf(file).map(({ specifier }) => packageNameOf(specifier))));

/** Product code and manifests depend only on lower layers, and not on the other package group. */
export const checkLayers: Rule = (workspace) => {
  const directoryOf = new Map(workspace.packages.map(({ directory, manifest }) => [manifest.name, directory]));
  const judge = (from: string, name: string, where: string): Finding[] => {
    const to = directoryOf.get(name);
    const why = to === undefined || to === from ? undefined : forbiddenImport(from, to);
    return why === undefined ? [] : [error(where, why)];
  };
  const ofManifest = ({ directory, manifest }: Package): Finding[] =>
    productDependencies(manifest).flatMap((name) => judge(directory, name, `packages/${directory}/package.json`));
  const ofFile = (file: SourceFile): Finding[] => {
    const directory = packageDirectoryOf(file.path);
    if (directory === undefined || isTest(file.path)) return [];
    return importsOf(file).flatMap(({ specifier, line }) =>
      judge(directory, packageNameOf(specifier), `${file.path}:${line}`),
    );
  };
  return [...workspace.packages.flatMap(ofManifest), ...typeScriptFiles(workspace, true).flatMap(ofFile)];
};

/** Rejects a spread object literal, whose only effect is to keep the formatter from giving each field its own line. */
export const checkSpreadLiterals: Rule = (workspace) =>
  typeScriptFiles(workspace).flatMap((file) =>
    [...blankLiterals(file).matchAll(/\.\.\.\{/g)].map(({ index }) =>
      error(`${file.path}:${lineOf(file.text, index)}`, 'spreads an object literal: write its fields'),
    ),
  );

const IMPURE: readonly (readonly [RegExp, string])[] = [
  [/\bawait\b/g, 'await'],
  [/\basync\b(?!\s*:)/g, 'async'],
  [/\bPromise\b/g, 'Promise'],
  [/\bDate\.now\b/g, 'Date.now'],
  [/\bnew Date\(\)/g, 'new Date()'],
  [/\bMath\.random\b/g, 'Math.random'],
  [/\bperformance\.now\b/g, 'performance.now'],
  [/\b(?:setTimeout|setInterval|setImmediate|queueMicrotask)\b/g, 'a timer'],
  [/\bprocess\.(?:env|hrtime|nextTick|stdout|stderr|on|exit)\b/g, 'process'],
];

/** Pure code uses no asynchrony, clock or randomness, and only the Node modules that layer-table.ts allows. */
export const checkPurity: Rule = (workspace) =>
  typeScriptFiles(workspace, true)
    .filter((file) => isPure(file.path))
    .flatMap((file) => {
      const { nodeModules = [] } = layers[packageDirectoryOf(file.path)!] ?? {};
      const code = blankLiterals(file);
      const used = IMPURE.flatMap(([pattern, name]) =>
        [...code.matchAll(pattern)].map((match) =>
          error(`${file.path}:${lineOf(file.text, match.index)}`, `pure code uses ${name}`),
        ),
      );
      const imported = importsOf(file)
        .filter(
          ({ specifier }) =>
            specifier.startsWith('node:') && specifier !== 'node:buffer' && !nodeModules.includes(specifier),
        )
        .map(({ specifier, line }) => error(`${file.path}:${line}`, `pure code imports ${specifier}`));
      return [...used, ...imported];
    });

/** An option's default and its import are the only places that may name the system's clock and randomness. */
const AMBIENT: readonly RegExp[] = [
  /(?<!(?<!const )\b(?:clock|random) = |\bimport \{[^}]*)\bsystem(?:Clock|Random)\b/g,
  /\b(?:realTimers|Date\.now|Math\.random|performance\.now|process\.hrtime|AbortSignal\.timeout)\b|\bnew Date\(\)/g,
  /(?<![.\w])set(?:Timeout|Interval|Immediate)\b/g,
];

/**
 * Services and their HTTP server take time and randomness from their options, so that tests and the simulator can
 * replace them.
 */
export const checkAmbientTime: Rule = (workspace) =>
  typeScriptFiles(workspace, true)
    .filter(({ path }) => /^packages\/(services\/[^/]+|shared\/http)\/src\//.test(path) && !isTest(path))
    .flatMap((file) => {
      const code = blankLiterals(file);
      const used = AMBIENT.flatMap((pattern) => [...code.matchAll(pattern)]).map((match) => {
        return { specifier: match[0], line: lineOf(file.text, match.index) };
      });
      return [...used, ...importsOf(file).filter(({ specifier }) => specifier.startsWith('node:timers'))].map(
        ({ specifier, line }) =>
          error(`${file.path}:${line}`, `uses ${specifier}: take the clock and randomness from the options`),
      );
    });

function isPure(path: string): boolean {
  const directory = packageDirectoryOf(path);
  if (directory === undefined || isTest(path)) return false;
  if (path.startsWith(`packages/${directory}/src/core/`)) return true;
  const pure = layers[directory]?.pure === true && path.startsWith(`packages/${directory}/src/`);
  return pure && !/\/src\/(?:host|testing)\//.test(path);
}
