/**
 * Loaded before the tests and in their threads: resolves the imports between our own sources without the file system.
 *
 * Node looks up the file, its real path and its package.json for every import statement. For the 1,500 modules of a
 * broker and a client, that takes as long as all the rest of loading them.
 */
import { type ResolveFnOutput, registerHooks } from 'node:module';

const PACKAGES = new URL('../../packages/', import.meta.url).href;
const entryPoints = new Map<string, ResolveFnOutput>();

registerHooks({
  resolve(specifier, context, nextResolve) {
    const { parentURL } = context;
    if (!parentURL?.startsWith(PACKAGES) || !parentURL.endsWith('.ts')) return nextResolve(specifier, context);
    if (specifier.startsWith('.') && specifier.endsWith('.ts'))
      return { url: new URL(specifier, parentURL).href, format: 'module-typescript', shortCircuit: true };
    if (!specifier.startsWith('@skarab/')) return nextResolve(specifier, context);

    if (!entryPoints.has(specifier))
      entryPoints.set(specifier, { ...nextResolve(specifier, context), shortCircuit: true });
    return entryPoints.get(specifier)!;
  },
});
