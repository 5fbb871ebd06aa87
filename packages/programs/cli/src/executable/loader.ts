/**
 * The first code of every thread in the single executable. It makes the embedded files loadable, and starts the
 * thread's entry point.
 *
 * The embedded files appear below the executable's own path, where no real file can be. Node's option `useVfs` also
 * makes them loadable, but only in the main thread, and it intercepts every call of `node:fs`. A worker thread gets
 * this file as a `data:` URL, with the name of its entry point as its last argument.
 */
import { isBuiltin, type ResolveHookSync, registerHooks } from 'node:module';
import { getAssetKeys, getRawAsset } from 'node:sea';
import { pathToFileURL } from 'node:url';
import { constants, runInThisContext } from 'node:vm';
import { isMainThread, setEnvironmentData } from 'node:worker_threads';
import { tuneMalloc } from './malloc.ts';

const ROOT = `${pathToFileURL(process.execPath).href}/`;
const FILES = new Set(getAssetKeys());

/** Embedded code never loads a package from the disk, not even an optional one. */
const resolve: ResolveHookSync = (specifier, context, next) => {
  if (specifier.startsWith(ROOT)) return { url: specifier, shortCircuit: true };
  if (!context.parentURL?.startsWith(ROOT) || /^(file:|\/|\w:\\)/.test(specifier)) return next(specifier, context);
  if (specifier.startsWith('node:')) return { url: specifier, shortCircuit: true };
  if (isBuiltin(specifier)) return { url: `node:${specifier}`, shortCircuit: true };
  const file = specifier.startsWith('./') ? specifier.slice(2) : `${specifier.replaceAll('/', '+')}.cjs`;
  if (FILES.has(file)) return { url: ROOT + file, shortCircuit: true };
  throw Object.assign(new Error(`The executable does not contain ${specifier}`), { code: 'MODULE_NOT_FOUND' });
};

registerHooks({
  resolve,
  load(url, context, next) {
    if (!url.startsWith(ROOT)) return next(url, context);
    const source = Buffer.from(getRawAsset(url.slice(ROOT.length))).toString();
    return { format: url.endsWith('.cjs') ? 'commonjs' : 'module', source, shortCircuit: true };
  },
});

if (isMainThread) {
  tuneMalloc(process.env);
  // All threads share the descriptor of the addon; see crc-addon.ts.
  setEnvironmentData('skarab:addon', new SharedArrayBuffer(4));
}

// In the main script of an executable, `import()` loads only Node's own modules.
const importModule = runInThisContext('(url) => import(url)', {
  importModuleDynamically: constants.USE_MAIN_CONTEXT_DEFAULT_LOADER,
}) as (url: string) => Promise<unknown>;
await importModule(ROOT + (isMainThread ? 'skarab.mjs' : process.argv.pop()));
