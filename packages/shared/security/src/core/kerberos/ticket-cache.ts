/**
 * Reads ticket caches, in which kinit stores the tickets of a user.
 *
 * Layout: the version 0x0504, a header, the user, then one entry per ticket. Source: MIT Kerberos, "The Kerberos
 * Credential Cache and Keytab File Formats".
 */

import { Buffer } from 'node:buffer';
import { CorruptDataError } from '@skarab/base';
import { ByteCursor } from '../../byte-cursor.ts';
import type { ServiceTicket } from './ap-initiator.ts';

const FORMAT = 0x0504;

/**
 * Returns the ticket-granting ticket for the user's own realm; undefined if there is none.
 *
 * @throws CorruptDataError
 */
export function grantingTicketIn(bytes: Uint8Array): ServiceTicket | undefined {
  const file = Buffer.from(bytes);
  if (file.length < 4 || file.readUInt16BE(0) !== FORMAT) throw new CorruptDataError('not a ticket cache');
  const cursor = new ByteCursor(file, 4 + file.readUInt16BE(2), 'incomplete ticket cache');
  const user = readPrincipal(cursor);
  while (!cursor.isAtEnd) {
    const { service, ticket } = readEntry(cursor);
    const isOwn = ticket.client === user.name && ticket.realm === user.realm;
    if (isOwn && service.name === `krbtgt/${user.realm}` && service.realm === user.realm) return ticket;
  }
  return undefined;
}

interface Principal {
  readonly name: string;
  readonly realm: string;
}

function readPrincipal(cursor: ByteCursor): Principal {
  cursor.take(4);
  const count = cursor.unsigned(4);
  const realm = cursor.counted(4).toString();
  const components: string[] = [];
  for (let i = 0; i < count; i++) components.push(cursor.counted(4).toString());
  return { name: components.join('/'), realm };
}

function readEntry(cursor: ByteCursor): { readonly service: Principal; readonly ticket: ServiceTicket } {
  const client = readPrincipal(cursor);
  const service = readPrincipal(cursor);
  const key = { type: cursor.unsigned(2), value: cursor.counted(4) };
  cursor.take(8);
  const endMs = cursor.unsigned(4) * 1000;
  // Skip the renew-till time, the is_skey flag and the ticket flags.
  cursor.take(9);
  for (const _ of ['addresses', 'authorization data']) {
    for (let count = cursor.unsigned(4); count > 0; count--) {
      cursor.take(2);
      cursor.counted(4);
    }
  }
  const ticket = cursor.counted(4);
  cursor.counted(4);
  return { service, ticket: { client: client.name, realm: client.realm, key, ticket, endMs } };
}
