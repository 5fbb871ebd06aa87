/** The messages between the main thread and a network thread. `id` is the number of a connection. */
import type { Socket } from 'node:net';
import type { SecureContextOptions } from 'node:tls';
import type { FileRegion } from '@skarab/base';
import type { Address } from '@skarab/connections';
import type { SocketBuffers } from '../host/socket-buffers.ts';
import type { TlsConfiguration } from '../host/tls-transport.ts';
import type { TlsSession } from '../transport.ts';

/**
 * A range of a file to send. The main thread keeps the file descriptor open until the network thread confirms the
 * write.
 */
export interface FilePart extends FileRegion {
  readonly byteLength: number;
  readonly isRecent: boolean;
}

/**
 * One part of a write. It is either a file region, or a number that says how many bytes to take from the buffer
 * attached to the message.
 */
export type WritePart = number | FilePart;

/**
 * The fields of an error, as plain data. They are sent instead of the `Error`, because copying an `Error` to another
 * thread would lose the fields that OpenSSL adds.
 */
export interface Failure {
  readonly message: string;
  readonly code: string | undefined;
  readonly reason: string | undefined;
}

/** The settings of a TLS client as plain data. See `ClientTls`. */
export interface ClientTlsOptions {
  readonly options: SecureContextOptions;
  readonly isHostVerified: boolean;
}

/** What a thread needs to connect to another node. */
export interface Dial {
  readonly address: Address;
  readonly tls: ClientTlsOptions;
  readonly buffers: SocketBuffers;
}

/** The codes of a `Failure` that stand for the flags of `SocketEvents.onClosed`. */
export const DialFailure = { REFUSED: 'REFUSED', UNTRUSTED: 'UNTRUSTED' } as const;

export type ToConnection =
  | { readonly kind: 'write'; readonly id: number; readonly parts: readonly WritePart[] }
  /** Says that the main thread is waiting for the confirmation of its writes. */
  | { readonly kind: 'flush'; readonly id: number }
  /** The main thread has consumed this many received bytes, which returns read credit. */
  | { readonly kind: 'taken'; readonly id: number; readonly bytes: number }
  | { readonly kind: 'close'; readonly id: number };

export type ToThread =
  /** The configuration for the next connections of a listener. */
  | { readonly kind: 'configure'; readonly listener: string; readonly configuration: TlsConfiguration }
  | {
      readonly kind: 'open';
      readonly id: number;
      readonly listener: string;
      readonly address: string;
      readonly socket: Socket;
    }
  | ({ readonly kind: 'dial'; readonly id: number } & Dial)
  | ToConnection;

export type FromConnection =
  | { readonly kind: 'secured'; readonly id: number; readonly session: TlsSession | undefined }
  /** A connection to another node is open, and its certificate is verified. */
  | { readonly kind: 'opened'; readonly id: number }
  /** Bytes have arrived. They are attached to the message. */
  | { readonly kind: 'received'; readonly id: number }
  /**
   * Confirms that the operating system has accepted the connection's oldest pending writes. `writes` is how many were
   * completed. It is 0 if only a part of the oldest write was accepted.
   */
  | { readonly kind: 'written'; readonly id: number; readonly writes: number }
  | { readonly kind: 'ended'; readonly id: number }
  | { readonly kind: 'closed'; readonly id: number; readonly failure: Failure | undefined }
  /** The last message for a connection. It says that the network thread has stopped reading the connection's files. */
  | { readonly kind: 'released'; readonly id: number };

export type FromThread =
  | { readonly kind: 'handshake'; readonly listener: string; readonly address: string; readonly failure?: Failure }
  | FromConnection;

export function failureOf({ message, code, reason }: Error & Partial<Failure>): Failure {
  return { message, code, reason };
}

export function errorOf(failure: Failure | undefined): Error | undefined {
  return failure && Object.assign(new Error(failure.message), failure);
}
