/**
 * A generated request and its encoding.
 */
import { Buffer } from 'node:buffer';
import { ApiKey, encodeEnvelopeRequest, encodeRequestFrame, newEnvelopeRequest, type Writer } from '@skarab/protocol';
import { ANONYMOUS, encodePrincipal } from '@skarab/security';
import { encodeBody } from './body-writer.ts';
import { layoutOf } from './layout.ts';
import { type ObservedValues, ValueReference } from './observed-values.ts';

export type Listener = 'broker' | 'controller';

/** A change to the bytes of the frame after its length. `at` is the position, from 0 (start) to 1 (end). */
export interface Damage {
  readonly kind: 'truncate' | 'overwrite' | 'insert' | 'append';
  readonly at: number;
  readonly hex: string;
}

export interface FuzzRequest {
  /** Index of the node, from 0. */
  readonly node: number;
  readonly listener: Listener;
  readonly apiKey: number;
  readonly version: number;
  readonly message: Readonly<Record<string, unknown>>;
  /** Wrapped in an Envelope request, as a broker forwards requests to the controller. */
  readonly isEnveloped: boolean;
  readonly damage: Damage | null;
}

const LENGTH_BYTES = 4;

/** Encodes a request as a frame, including its length. */
export function encodeFuzzRequest(request: FuzzRequest, correlationId: number, observed: ObservedValues): Buffer {
  const { apiKey, version, damage } = request;
  const layout = layoutOf(apiKey);
  const message = resolve(request.message, observed) as FuzzRequest['message'];
  const header = { requestApiKey: apiKey, requestApiVersion: version, correlationId, clientId: 'fuzz' };
  const encode = (writer: Writer, body: typeof message): void => encodeBody(writer, layout, body, version);
  const frame = Buffer.concat(encodeRequestFrame(header, encode, message) as Uint8Array[]);
  const damaged = damage === null ? frame : spoil(frame, damage);
  return request.isEnveloped ? envelope(damaged, correlationId) : damaged;
}

function envelope(frame: Buffer, correlationId: number): Buffer {
  const header = { requestApiKey: ApiKey.ENVELOPE, requestApiVersion: 0, correlationId, clientId: 'fuzz' };
  const message = newEnvelopeRequest({
    requestData: frame.subarray(LENGTH_BYTES),
    requestPrincipal: encodePrincipal(ANONYMOUS),
    clientHostAddress: Buffer.from([127, 0, 0, 1]),
  });
  return Buffer.concat(encodeRequestFrame(header, encodeEnvelopeRequest, message) as Uint8Array[]);
}

/** Replaces references to observed values by the values. */
function resolve(value: unknown, observed: ObservedValues): unknown {
  if (value instanceof ValueReference) return observed.find(value);
  if (value === null || typeof value !== 'object' || value instanceof Uint8Array) return value;
  if (Array.isArray(value)) {
    // Long arrays often repeat one element.
    const first = resolve(value[0], observed);
    return value.map((each) => (each === value[0] ? first : resolve(each, observed)));
  }
  return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, resolve(each, observed)]));
}

function spoil(frame: Buffer, { kind, at, hex }: Damage): Buffer {
  const body = frame.subarray(LENGTH_BYTES);
  const position = Math.floor(at * body.length);
  const [before, after, hostile] = [body.subarray(0, position), body.subarray(position), Buffer.from(hex, 'hex')];
  const parts = {
    truncate: [before],
    overwrite: [before, hostile, after.subarray(hostile.length)],
    insert: [before, hostile, after],
    append: [body, hostile],
  }[kind];
  const damaged = Buffer.concat([Buffer.alloc(LENGTH_BYTES), ...parts]);
  damaged.writeInt32BE(damaged.length - LENGTH_BYTES, 0);
  return damaged;
}
