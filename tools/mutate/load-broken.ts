/**
 * Loaded before a test and in its worker threads: replaces the source of one module by the one in
 * `SKARAB_BROKEN_MODULE`.
 */
import { registerHooks } from 'node:module';

interface BrokenModule {
  readonly url: string;
  readonly source: string;
}

const broken = JSON.parse(process.env['SKARAB_BROKEN_MODULE']!) as BrokenModule | null;

registerHooks({
  load: (url, context, nextLoad) =>
    url === broken?.url
      ? { format: 'module-typescript', source: broken.source, shortCircuit: true }
      : nextLoad(url, context),
});
