/**
 * The client side of GSSAPI (RFC 4752). It obtains service tickets with a key from a keytab, or with a ticket-granting
 * ticket.
 *
 * Tickets are reused until shortly before they expire. Source: com.sun.security.sasl.gsskerb.GssKrb5Client.
 */
import { Buffer } from 'node:buffer';
import { type Clock, type Random, StateError } from '@skarab/base';
import {
  type InitiatedContext,
  readServiceResponse,
  type ServiceTicket,
  serviceRequest,
} from '../../core/kerberos/ap-initiator.ts';
import { ContextToken, contextToken, readContextToken, unwrap, wrap } from '../../core/kerberos/gss-token.ts';
import {
  choosePreAuthenticationKey,
  type KeyCredential,
  readTicketResponse,
  realmGrantedBy,
  type TicketRequestOptions,
  ticketRequest,
} from '../../core/kerberos/ticket-request.ts';
import type { SaslClient, SaslClientExchange } from '../../sasl-client.ts';
import { sendToKdc } from './kdc.ts';
import type { Krb5Conf } from './krb5-conf.ts';
import { resolveServiceHost } from './service-host.ts';

export interface GssapiClientOptions {
  /**
   * Returns the client's current keys, or its ticket-granting ticket.
   *
   * @throws StateError if there is none.
   */
  readonly credential: () => KeyCredential | ServiceTicket;
  /** `sasl.kerberos.service.name`. */
  readonly serviceName: string;
  readonly conf: Krb5Conf;
  readonly clock: Clock;
  readonly random: Random;
}

const CONFOUNDER_BYTES = 16;
const MIN_REMAINING_MS = 60_000;
/** The maximum number of realms that cross-realm authentication may traverse. */
const MAX_REALMS = 8;
const NO_LAYER = 1;
const EMPTY = Buffer.alloc(0);

export function gssapiClient(options: GssapiClientOptions): SaslClient {
  const tickets = new Map<string, Promise<ServiceTicket>>();
  const ticketFor = async (host: string): Promise<ServiceTicket> => {
    const known = await tickets.get(host)?.catch(() => undefined);
    if (known !== undefined && known.endMs - options.clock.nowMs() > MIN_REMAINING_MS) return known;
    const ticket = requestTicket(host, options);
    tickets.set(host, ticket);
    return ticket;
  };
  return { mechanism: 'GSSAPI', begin: (host) => newExchange(() => ticketFor(host), options) };
}

function newExchange(
  ticketFor: () => Promise<ServiceTicket>,
  { clock, random }: GssapiClientOptions,
): SaslClientExchange {
  let ticket: ServiceTicket | undefined;
  let context: InitiatedContext | undefined;
  let isDone = false;
  let sentAtMs = 0;

  return {
    async respond(challenge) {
      if (ticket === undefined) {
        ticket = await ticketFor();
        sentAtMs = clock.nowMs();
        return contextToken(ContextToken.REQUEST, serviceRequest(ticket, sentAtMs, random.bytes(CONFOUNDER_BYTES)));
      }
      if (context === undefined) {
        context = readServiceResponse(readContextToken(ContextToken.RESPONSE, challenge), ticket, sentAtMs);
        return EMPTY;
      }
      if (isDone) return undefined;
      isDone = true;
      const [layers = 0] = unwrap({ ...context, sentBy: 'acceptor' }, challenge);
      if ((layers & NO_LAYER) === 0) throw new StateError('the server requires a security layer');
      return wrap({ ...context, sentBy: 'initiator' }, 0, Buffer.of(NO_LAYER, 0, 0, 0));
    },
  };
}

/**
 * Obtains a service ticket, starting at the KDC of the client's realm. Each cross-realm ticket leads to the next realm,
 * until the service's realm is reached.
 */
async function requestTicket(host: string, options: GssapiClientOptions): Promise<ServiceTicket> {
  const { serviceName, conf } = options;
  const own = options.credential();
  const name = await resolveServiceHost(host, conf.expandsHostNames);
  const target = conf.realmOf(name) ?? own.realm;
  const encryptionTypes = conf.encryptionTypes('default_tgs_enctypes');
  let credential = 'ticket' in own ? own : await requestGrantingTicket(own, options);
  let { realm } = own;

  for (let i = 0; i < MAX_REALMS; i++) {
    const service = realm === target ? `${serviceName}/${name}` : `krbtgt/${target}`;
    const ticket = readTicketResponse(...(await callKdc({ credential, realm, service, encryptionTypes }, options)));
    if (realm === target) return ticket;
    credential = ticket;
    realm = realmGrantedBy(ticket);
  }

  throw new StateError(`Kerberos finds no way from the realm ${own.realm} to ${target}`);
}

/** The first request has no pre-authentication, because only the KDC's response says which key to use for it. */
async function requestGrantingTicket(credential: KeyCredential, options: GssapiClientOptions): Promise<ServiceTicket> {
  const { realm, keys } = credential;
  const wanted = { credential, realm, service: `krbtgt/${realm}`, encryptionTypes: keys.map(({ type }) => type) };
  const [response, request] = await callKdc(wanted, options);
  const preAuthenticationKey = choosePreAuthenticationKey(response, credential);
  if (preAuthenticationKey === undefined) return readTicketResponse(response, request);
  return readTicketResponse(...(await callKdc({ ...wanted, preAuthenticationKey }, options)));
}

async function callKdc(
  wanted: Omit<TicketRequestOptions, 'nowMs' | 'confounder' | 'nonce'>,
  { conf, clock, random }: GssapiClientOptions,
): Promise<[response: Uint8Array, request: TicketRequestOptions]> {
  const request = {
    ...wanted,
    nowMs: clock.nowMs(),
    confounder: random.bytes(CONFOUNDER_BYTES),
    nonce: random.int(2 ** 31),
  };
  return [await sendToKdc(await conf.kdcsOf(request.realm), ticketRequest(request)), request];
}
