/** Preloaded into a program (`node --import`), this prints what the program has loaded when it exits, as JSON on standard error. */
import { statSync } from 'node:fs';
import { registerHooks } from 'node:module';
import { fileURLToPath } from 'node:url';

export interface LoadedModules {
  /** Size of the program's files. */
  readonly bytes: number;
  /** Node's own modules, such as `crypto`. */
  readonly builtin: readonly string[];
}

let bytes = 0;
registerHooks({
  load(url, context, next) {
    if (url.startsWith('file:')) bytes += statSync(fileURLToPath(url)).size;
    return next(url, context);
  },
});
process.on('exit', () => {
  const { moduleLoadList } = process as unknown as { moduleLoadList: readonly string[] };
  const builtin = moduleLoadList.flatMap((entry) => /^NativeModule (.*)/.exec(entry)?.[1] ?? []);
  process.stderr.write(`\n${JSON.stringify({ bytes, builtin } satisfies LoadedModules)}\n`);
});
