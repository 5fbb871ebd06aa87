/**
 * Encodes a client's principal, so that a broker can forward it to the controller together with the client's request.
 *
 * Layout: version int16, then DefaultPrincipalData. Source: KIP-590, DefaultKafkaPrincipalBuilder.
 */
import { decodeDefaultPrincipalData, encodeDefaultPrincipalData, Reader, Writer } from '@skarab/protocol';
import type { Principal } from './principal.ts';

const VERSION = 0;

export function encodePrincipal({ type, name, isTokenAuthenticated }: Principal): Uint8Array {
  const writer = new Writer();
  writer.int16(VERSION);
  encodeDefaultPrincipalData(writer, { type, name, tokenAuthenticated: isTokenAuthenticated === true }, VERSION);
  return writer.toBytes();
}

/** @throws ProtocolError or `ApiError` for malformed bytes. */
export function decodePrincipal(bytes: Uint8Array): Principal {
  const reader = new Reader(bytes);
  const { type, name, tokenAuthenticated } = decodeDefaultPrincipalData(reader, reader.int16());
  reader.expectEnd();
  return { type, name, ...(tokenAuthenticated && { isTokenAuthenticated: true }) };
}
