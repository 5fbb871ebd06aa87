/**
 * The entry point of a bundled library: loads `bundle.js`, and keeps its compiled code for later processes, since each
 * test file has its own.
 *
 * This halves the CPU time of the import and of the first broker. Node's own compile cache would also contain the
 * modules of the application, which makes measurements of test coverage less precise. Compiled code is only kept beside
 * the bundle, where nobody else can replace it.
 */
// Not `require`, which is missing once a bundler has turned this file into an ECMAScript module. The same holds for
// `__dirname`.
const { readFileSync, renameSync, writeFileSync } = process.getBuiltinModule('node:fs');
const { join } = process.getBuiltinModule('node:path');
const { cachedDataVersionTag } = process.getBuiltinModule('node:v8');
const vm = process.getBuiltinModule('node:vm');

const directory = typeof __dirname === 'string' ? __dirname : undefined;
const bundle = join(directory ?? '', 'bundle.js');
/** The tag depends on the versions and flags with which V8 can use the code. */
const cache = join(directory ?? '', `bundle-${cachedDataVersionTag()}.cache`);

function readCache() {
  try {
    return readFileSync(cache);
  } catch {
    return undefined;
  }
}

/** Called at the end of the process, when all functions that it needed are compiled. */
function writeCache(script) {
  // Threads and containers may share a process ID, and V8 trusts the content of the file. Loading node:crypto would
  // take as long as all other modules.
  const unfinished = `${cache}.${process.hrtime.bigint()}${Math.random()}`;
  try {
    writeFileSync(unfinished, script.createCachedData(), { flag: 'wx' });
    renameSync(unfinished, cache);
  } catch {
    // The package is read-only.
  }
}

/** Returns undefined if a bundler has moved this code away from the bundle. */
function readBundle() {
  try {
    const source = readFileSync(bundle, 'latin1');
    return source.startsWith('"use strict";"skarab";') ? source : undefined;
  } catch {
    return undefined;
  }
}

function load(source) {
  const cachedData = readCache();
  const script = new vm.Script(`(function (exports, require, module, __filename, __dirname) {${source}\n})`, {
    filename: bundle,
    cachedData,
  });
  if (cachedData === undefined || script.cachedDataRejected) process.once('exit', () => writeCache(script));
  const loaded = { exports: {} };
  script.runInThisContext()(loaded.exports, require, loaded, bundle, directory);
  return loaded.exports;
}

// Jest and Vitest's vmThreads run tests in a context of their own, and load the bundle into it.
const isMainContext = vm.runInThisContext('Object') === Object;
const source =
  isMainContext && directory !== undefined && !process.env.NODE_DISABLE_COMPILE_CACHE ? readBundle() : undefined;
module.exports = source === undefined ? require('./bundle.js') : load(source);
