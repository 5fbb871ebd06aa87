/**
 * Codecs for messages whose type is known only at runtime.
 */
import type { VersionRange } from './api-info.ts';
import type { Reader } from './reader.ts';
import type { Writer } from './writer.ts';

/** The codec of one message. `encode` and `size` do not check that the object has the codec's message type. */
export interface MessageCodec {
  readonly name: string;
  decode(reader: Reader, version: number): object;
  encode(writer: Writer, message: object, version: number): void;
  size(message: object, version: number): number;
  /** Returns a message with default values. */
  create(): object;
}

export interface ApiCodec {
  readonly request: MessageCodec;
  readonly response: MessageCodec;
}

/** A record type of a coordinator, with the codecs of its key and value. */
export interface CoordinatorRecordCodec {
  readonly type: number;
  readonly name: string;
  readonly key: MessageCodec;
  readonly keyVersions: VersionRange;
  readonly value: MessageCodec;
  readonly valueVersions: VersionRange;
}

/** A record type of a log without keys, such as the metadata log. */
export interface TypedRecordCodec {
  readonly type: number;
  readonly name: string;
  readonly versions: VersionRange;
  readonly codec: MessageCodec;
}

/** Creates a codec without the static type of its message. */
export function asCodec<M extends object>(
  name: string,
  decode: (reader: Reader, version: number) => M,
  encode: (writer: Writer, message: M, version: number) => void,
  size: (message: M, version: number) => number,
  create: () => M,
): MessageCodec {
  return {
    name,
    decode,
    encode: encode as MessageCodec['encode'],
    size: size as MessageCodec['size'],
    create: () => create(),
  };
}
