/** Loads the server's packages only when a command needs them, because loading them takes most of the startup time. */
import { type ResolveHookSync, registerHooks } from 'node:module';
import type { StartNode } from './running-node.ts';

const CHUNK_PREFIX = new URL('./', import.meta.url).href;

/**
 * Resolves the imports between the bundle's chunks directly. The server shares code with every service, so it consists
 * of about a hundred chunks. Node's own resolution takes 30 ms, and makes V8 start its optimizing compiler, which costs
 * an idle node 5 MiB.
 */
const resolveChunk: ResolveHookSync = (specifier, context, next) =>
  /^\.\/[^/]+\.mjs$/.test(specifier) && context.parentURL?.startsWith(CHUNK_PREFIX)
    ? { url: new URL(specifier, context.parentURL).href, format: 'module', shortCircuit: true }
    : next(specifier, context);

export async function loadStartNode(): Promise<StartNode> {
  const hooks = registerHooks({ resolve: resolveChunk });
  try {
    return (await import('./start-node.ts')).startNode;
  } finally {
    hooks.deregister();
  }
}
