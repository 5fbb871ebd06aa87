/**
 * Sends responses only as fast as clients read them. A slow client therefore holds only one piece of the body in
 * memory, plus its connection's buffers.
 */
import { Buffer } from 'node:buffer';
import type { ServerResponse } from 'node:http';
import { pipeline } from 'node:stream';
import { type Clock, nextTurn } from '@skarab/base';
import { isClosed, type Outgoing } from './http-port.ts';
import type { HttpResponse } from './http-response.ts';

export interface SendOptions {
  readonly acceptsGzip: boolean;
  /** The connection is closed if the client reads nothing for this long. */
  readonly stallMs: number;
  readonly clock: Clock;
}

/** Longer bodies are sent in pieces, so that the server notices a client that has stopped reading. */
const PIECE_BYTES = 256 << 10;

/**
 * Resolves once the response is sent or the client has gone.
 *
 * Code path: gateway-request, step 9 — sends the response, as fast as the client reads it.
 *
 * @throws any error of the body's iterator; the caller must then close the connection.
 */
export async function sendResponse(outgoing: Outgoing, response: HttpResponse, options: SendOptions): Promise<void> {
  // The responses of HTTP/1.1 and HTTP/2 have the same methods, but TypeScript cannot combine their overloads.
  const target = outgoing as ServerResponse;
  const { status, headers, body } = response;

  if (typeof body === 'string' || body instanceof Uint8Array) {
    const length = Buffer.byteLength(body);
    target.writeHead(status, { ...headers, 'content-length': length });
    // Node sends a short string in one write together with the headers.
    if (length <= PIECE_BYTES) target.end(body);
    else await sendPieces(target, piecesOf(Buffer.from(body)), options);
  } else if (Symbol.asyncIterator in body) {
    target.writeHead(status, headers);
    target.flushHeaders();
    await sendPieces(target, body, options);
  } else if (options.acceptsGzip) {
    target.writeHead(status, { ...headers, 'content-encoding': 'gzip' });
    await sendPieces(target, compressed(inTurns(body, options.clock)), options);
  } else {
    target.writeHead(status, headers);
    await sendPieces(target, inTurns(body, options.clock), options);
  }
}

async function sendPieces(
  target: ServerResponse,
  pieces: AsyncIterable<string | Uint8Array>,
  { stallMs, clock }: SendOptions,
): Promise<void> {
  const iterator = pieces[Symbol.asyncIterator]();
  if (isClosed(target)) {
    await iterator.return?.();
    return;
  }

  let onWritable: (() => void) | undefined;
  let hasLeft = false;
  target.on('drain', () => onWritable?.());
  target.once('close', () => {
    hasLeft = true;
    onWritable?.();
    // Stop the body's iterator, which may already be producing the next piece.
    iterator.return?.()?.catch(() => {});
  });

  while (!hasLeft) {
    const next = await iterator.next();
    if (hasLeft) return;
    if (next.done) {
      target.end();
      return;
    }
    if (target.write(next.value)) continue;

    const stalled = clock.after(stallMs, () => target.destroy());
    await new Promise<void>((resolve) => {
      onWritable = resolve;
    });
    stalled.cancel();
  }
}

async function* piecesOf(bytes: Uint8Array): AsyncGenerator<Uint8Array> {
  for (let start = 0; start < bytes.length; start += PIECE_BYTES) yield bytes.subarray(start, start + PIECE_BYTES);
}

/** Yields to the event loop between the pieces. */
async function* inTurns(pieces: Iterable<string>, clock: Clock): AsyncGenerator<string> {
  for (const piece of pieces) {
    yield piece;
    await nextTurn(clock);
  }
}

function compressed(pieces: AsyncIterable<string>): AsyncIterable<Uint8Array> {
  const { constants, createGzip } = process.getBuiltinModule('node:zlib');
  // The callback can ignore errors, because they also reach the reader of the returned stream.
  return pipeline(pieces, createGzip({ level: constants.Z_BEST_SPEED }), () => {});
}
