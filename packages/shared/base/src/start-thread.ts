import type { Worker, WorkerOptions } from 'node:worker_threads';

/**
 * Starts one of Skarab's worker threads, whether the program runs from its sources, as a bundle or as the single
 * executable.
 *
 * `name` is the file name of the thread's entry point without its extension, and `besideUrl` is the `import.meta.url`
 * of a module in the same directory. tools/build/bundle.ts must list the entry point. The thread emits `error` if it
 * cannot load the entry point.
 *
 * @example
 * const thread = startThread('cleaner-thread', import.meta.url, { name: 'log-cleaner' });
 */
export function startThread(name: string, besideUrl: string, options: Omit<WorkerOptions, 'argv'> = {}): Worker {
  const { Worker } = process.getBuiltinModule('node:worker_threads');
  const file = `${name}${besideUrl.endsWith('.ts') ? '.ts' : '.mjs'}`;
  const executableUrl = process.getBuiltinModule('node:url').pathToFileURL(process.execPath).href;
  if (!besideUrl.startsWith(`${executableUrl}/`)) return new Worker(new URL(file, besideUrl), options);
  // In the single executable, a new thread must first run the loader that gives it access to the embedded files.
  const loader = process.getBuiltinModule('node:sea').getAsset('loader.mjs', 'utf8');
  return new Worker(new URL(`data:text/javascript,${encodeURIComponent(loader)}`), { ...options, argv: [file] });
}
