/**
 * Logs in with the tickets that kinit has stored, as a login module with `useTicketCache=true` does.
 *
 * The cache is read again for each new service ticket, so running kinit again takes effect without a restart.
 * Source: com.sun.security.auth.module.Krb5LoginModule.
 */

import { messageOf, StateError } from '@skarab/base';
import { checkOwnership } from '@skarab/base/private-directory';
import { readNamedFile } from '@skarab/config';
import type { LoginModule } from '../../core/jaas.ts';
import type { ServiceTicket } from '../../core/kerberos/ap-initiator.ts';
import { grantingTicketIn } from '../../core/kerberos/ticket-cache.ts';
import type { SaslClient } from '../../sasl-client.ts';
import { gssapiClient } from './gssapi-client.ts';
import { type KerberosLoginOptions, resolveServiceName } from './kerberos-login.ts';
import { Krb5Conf } from './krb5-conf.ts';

/** Whether a login module uses the tickets of kinit instead of a keytab. */
export function usesTicketCache({ options }: LoginModule): boolean {
  return options.get('useTicketCache')?.toLowerCase() === 'true' && !options.has('keyTab');
}

/**
 * Returns a SASL client that uses the ticket cache. `serviceName` is `sasl.kerberos.service.name`.
 *
 * @throws ConfigError if no service name is configured.
 */
export function ticketCacheClient(
  module: LoginModule,
  serviceName: string | null,
  options: KerberosLoginOptions,
): SaslClient {
  const { KRB5CCNAME: current = `/tmp/krb5cc_${process.getuid?.() ?? 0}` } = process.env;
  const file = (module.options.get('ticketCache') ?? current).replace(/^FILE:/, '');
  const conf = new Krb5Conf(options.systemProperties);
  return gssapiClient({
    credential: () => validTicketIn(file, options.clock.nowMs()),
    serviceName: resolveServiceName(module, serviceName),
    conf,
    ...options,
  });
}

function validTicketIn(file: string, nowMs: number): ServiceTicket {
  let ticket: ServiceTicket | undefined;
  try {
    // The default cache has a predictable name in /tmp, so another user could have planted the file.
    checkOwnership(file);
    ticket = grantingTicketIn(readNamedFile(file));
  } catch (error) {
    throw new StateError(`cannot read the ticket cache ${file}; run kinit first (${messageOf(error)})`);
  }
  if (ticket !== undefined && ticket.endMs > nowMs) return ticket;
  throw new StateError(`the ticket cache ${file} has no valid ticket; run kinit again`);
}
