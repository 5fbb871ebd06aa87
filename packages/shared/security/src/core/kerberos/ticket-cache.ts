/**
 * Reads ticket caches, in which kinit stores the tickets of a user.
 *
 * Shape: 0x0504, a header, the user, then one entry per ticket. Source: MIT Kerberos, "The Kerberos Credential Cache and Keytab File Formats".
 */
import { Buffer } from 'node:buffer';
import { CorruptDataError } from '@skarab/base';
import type { ServiceTicket } from './ap-initiator.ts';

const FORMAT = 0x0504;

/** Returns the ticket-granting ticket for the user's own realm; undefined if there is none. Errors: CorruptDataError. */
export function grantingTicketIn(bytes: Uint8Array): ServiceTicket | undefined {
  const file = Buffer.from(bytes);
  if (file.length < 4 || file.readUInt16BE(0) !== FORMAT) throw new CorruptDataError('not a ticket cache');
  const reader = new CacheReader(file, 4 + file.readUInt16BE(2));
  const user = reader.principal();
  while (!reader.isAtEnd) {
    const { service, ticket } = reader.entry();
    const isOwn = ticket.client === user.name && ticket.realm === user.realm;
    if (isOwn && service.name === `krbtgt/${user.realm}` && service.realm === user.realm) return ticket;
  }
  return undefined;
}

interface Principal {
  readonly name: string;
  readonly realm: string;
}

class CacheReader {
  readonly #file: Buffer;
  #position: number;

  constructor(file: Buffer, position: number) {
    this.#file = file;
    this.#position = position;
  }

  get isAtEnd(): boolean {
    return this.#position >= this.#file.length;
  }

  principal(): Principal {
    this.#skip(4);
    const count = this.#number(4);
    const realm = this.#counted().toString();
    const components: string[] = [];
    for (let i = 0; i < count; i++) components.push(this.#counted().toString());
    return { name: components.join('/'), realm };
  }

  entry(): { readonly service: Principal; readonly ticket: ServiceTicket } {
    const client = this.principal();
    const service = this.principal();
    const key = { type: this.#number(2), value: this.#counted() };
    this.#skip(8);
    const endMs = this.#number(4) * 1000;
    // The end of the renewal, whether the ticket is encrypted in the session key, and flags.
    this.#skip(9);
    for (const _ of ['addresses', 'authorization data']) {
      for (let count = this.#number(4); count > 0; count--) {
        this.#skip(2);
        this.#counted();
      }
    }
    const ticket = this.#counted();
    this.#counted();
    return { service, ticket: { client: client.name, realm: client.realm, key, ticket, endMs } };
  }

  #number(bytes: 2 | 4): number {
    this.#skip(bytes);
    return this.#file.readUIntBE(this.#position - bytes, bytes);
  }

  #counted(): Buffer {
    const length = this.#number(4);
    this.#skip(length);
    return this.#file.subarray(this.#position - length, this.#position);
  }

  #skip(bytes: number): void {
    this.#position += bytes;
    if (this.#position > this.#file.length) throw new CorruptDataError('incomplete ticket cache');
  }
}
