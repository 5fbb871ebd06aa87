/**
 * Preloaded into a program (`node --import`), this prints what the program has loaded when it exits, as JSON on
 * standard error.
 */
import { isAscii } from 'node:buffer';
import { readFileSync } from 'node:fs';
import { registerHooks } from 'node:module';

export interface LoadedModules {
  /** Size of the program's files. */
  readonly bytes: number;
  /** Files with a character that makes V8 keep all of their text in two bytes each. */
  readonly wide: readonly string[];
  /** Imports of files that were left to Node's own search. */
  readonly searches: number;
  /** Node's own modules, such as `crypto`. */
  readonly builtin: readonly string[];
}

let bytes = 0;
let searches = 0;
const wide: string[] = [];
registerHooks({
  resolve(specifier, context, next) {
    if (specifier.startsWith('./')) searches += 1;
    return next(specifier, context);
  },
  load(url, context, next) {
    if (url.startsWith('file:')) {
      const content = readFileSync(new URL(url));
      bytes += content.length;
      if (url.endsWith('.mjs') && !isAscii(content)) wide.push(url);
    }
    return next(url, context);
  },
});
process.on('exit', () => {
  const { moduleLoadList } = process as unknown as { moduleLoadList: readonly string[] };
  const builtin = moduleLoadList.flatMap((entry) => /^NativeModule (.*)/.exec(entry)?.[1] ?? []);
  process.stderr.write(`\n${JSON.stringify({ bytes, wide, searches, builtin } satisfies LoadedModules)}\n`);
});
