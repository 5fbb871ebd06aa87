import { TransportError } from '@skarab/base';
import { exchange, type RequestLimits } from './exchange.ts';

interface SyncRequest extends RequestLimits {
  readonly headers: Readonly<Record<string, string>>;
  /** The authorities to trust, in PEM. Default: those that Node trusts. */
  readonly ca?: string | undefined;
}

type Outcome = { readonly status: number; readonly text: string } | { readonly code: string; readonly message: string };

/**
 * Sends a GET request from another process, and blocks until its response is complete. Use it only where no promise can be awaited.
 * Errors: TransportError, with the codes of `HttpClient.request`.
 */
export function requestSync(url: URL, request: SyncRequest): { readonly status: number; readonly text: string } {
  const { headers, ca, ...limits } = request;
  const script = `
    (${exchange})(...JSON.parse(process.getBuiltinModule('node:fs').readFileSync(0, 'utf8')))
      .then(({ status, body }) => ({ status, text: body.toString() }), ({ code, message }) => ({ code, message }))
      .then((outcome) => console.log(JSON.stringify(outcome)));`;
  // The request goes through the standard input, because other users can see the arguments of a process.
  const input = JSON.stringify([url.href, { headers, ca, agent: false }, '', limits]);
  const { spawnSync } = process.getBuiltinModule('node:child_process');
  // The second deadline is for a process that hangs, such as in a DNS lookup.
  const timeout = limits.timeoutMs + 10_000;
  const options = { input, timeout, encoding: 'utf8', env: {}, maxBuffer: Number.POSITIVE_INFINITY } as const;
  const { stdout, stderr, error } = spawnSync(process.execPath, ['-e', script], options);
  if (!stdout?.endsWith('\n'))
    throw new TransportError('PROCESS', `cannot send a request: ${error?.message ?? stderr}`);
  const outcome = JSON.parse(stdout) as Outcome;
  if ('message' in outcome) throw new TransportError(outcome.code, outcome.message);
  return outcome;
}
