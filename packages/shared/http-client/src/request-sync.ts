import { TransportError } from '@skarab/base';
import { exchange, type RequestLimits } from './exchange.ts';

interface SyncRequest extends RequestLimits {
  readonly headers: Readonly<Record<string, string>>;
  /** The CA certificates to trust, in PEM. Default: those that Node trusts. */
  readonly ca?: string | undefined;
}

type Outcome = { readonly status: number; readonly text: string } | { readonly code: string; readonly message: string };

/** The thread's source code. Starting from a string needs no file, so it also works in bundled libraries. */
const SCRIPT = `
  const { args, port, done } = process.getBuiltinModule('node:worker_threads').workerData;
  Promise.resolve()
    .then(() => exchange(...args))
    .then(({ status, body }) => ({ status, text: body.toString() }), ({ code, message }) => ({ code, message }))
    .then((outcome) => {
      port.postMessage(outcome);
      Atomics.store(done, 0, 1);
      Atomics.notify(done, 0);
    });`;

/**
 * Sends a GET request from another thread, and blocks until its response is complete. Use it only where no promise can
 * be awaited.
 *
 * @throws TransportError, with the codes of `HttpClient.request`.
 */
export function requestSync(url: URL, request: SyncRequest): { readonly status: number; readonly text: string } {
  const { headers, ca, ...limits } = request;
  const { MessageChannel, receiveMessageOnPort, Worker } = process.getBuiltinModule('node:worker_threads');
  const { port1, port2 } = new MessageChannel();
  const done = new Int32Array(new SharedArrayBuffer(4));
  const workerData = { args: [url.href, { headers, ca, agent: false }, '', limits], port: port2, done };
  const options = { eval: true, workerData, transferList: [port2], env: {}, execArgv: [] };
  const thread = new Worker(`const exchange = ${exchange};${SCRIPT}`, options);
  // Ignore the thread's errors. If it fails, the wait below times out and reports that.
  thread.on('error', () => {}).unref();

  const timeoutMs = limits.timeoutMs + 10_000;
  Atomics.wait(done, 0, 0, timeoutMs);
  const outcome = receiveMessageOnPort(port1)?.message as Outcome | undefined;
  port1.close();
  void thread.terminate();
  if (outcome === undefined)
    throw new TransportError('TIMEOUT', `the thread that sends the request has not finished within ${timeoutMs} ms`);
  if ('message' in outcome) throw new TransportError(outcome.code, outcome.message);
  return outcome;
}
