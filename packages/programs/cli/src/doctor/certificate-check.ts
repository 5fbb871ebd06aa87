/**
 * Checks the certificate of a TLS listener. The findings say who it is for, who has issued it, how long it is valid,
 * and whether this client trusts it.
 */
import { isIP } from 'node:net';
import type { DetailedPeerCertificate } from 'node:tls';
import type { Address, ClientTls } from '@skarab/connections';
import { type Finding, failed, ok, warning } from './finding.ts';
import { speaksTls } from './port-checks.ts';

const DAY_MS = 24 * 60 * 60 * 1000;
const SOON_DAYS = 30;
const PLAIN_ADVICE = 'Set security.protocol to PLAINTEXT or SASL_PLAINTEXT, or use the port of a listener with TLS.';
const TLS_ADVICE =
  'Check ssl.enabled.protocols and ssl.cipher.suites on both sides, and whether the broker wants a client certificate.';

/**
 * Connects with TLS and describes the server's certificate. The handshake accepts any certificate, so that an invalid
 * one can be described too.
 */
export function checkCertificate({ host, port }: Address, tls: ClientTls, timeoutMs: number): Promise<Finding[]> {
  const { connect, checkServerIdentity } = process.getBuiltinModule('node:tls');

  return new Promise((resolve) => {
    const socket = connect({
      host,
      port,
      secureContext: tls.context,
      rejectUnauthorized: false,
      // The host name is checked separately below. Otherwise a wrong name would be reported as an untrusted
      // certificate.
      checkServerIdentity: () => undefined,
      timeout: timeoutMs,
      ...(isIP(host) === 0 && { servername: host }),
    });

    const end = (findings: Finding[]): void => {
      socket.destroy();
      resolve(findings);
    };

    socket.on('secureConnect', () => {
      const certificate = socket.getPeerCertificate(true);
      const session = ok('TLS', `${socket.getProtocol()}, ${socket.getCipher().standardName}`);
      const name = tls.isHostVerified ? checkServerIdentity(host, certificate) : undefined;
      const trust = socket.authorized ? undefined : String(socket.authorizationError);
      end([session, ...collectFindings(certificate, trust, name, Date.now())]);
    });

    socket.on('timeout', () =>
      end([failed('TLS', 'the handshake does not complete', 'Check that the port belongs to a listener with TLS.')]),
    );
    socket.on('error', (error: NodeJS.ErrnoException) => {
      void speaksTls({ host, port }, timeoutMs).then((isTls) =>
        end([failed('TLS', isTls ? error.message : 'the port does not speak TLS', isTls ? TLS_ADVICE : PLAIN_ADVICE)]),
      );
    });
  });
}

/**
 * Returns the findings about a certificate. `trustFault` says why the certificate is not trusted, and `nameFault` why
 * it does not match the host name.
 */
export function collectFindings(
  certificate: Pick<DetailedPeerCertificate, 'subject' | 'issuer' | 'subjectaltname' | 'valid_from' | 'valid_to'>,
  trustFault: string | undefined,
  nameFault: Error | undefined,
  nowMs: number,
): Finding[] {
  const { subject, issuer, subjectaltname = 'no names', valid_from: from, valid_to: to } = certificate;
  const findings = [ok('Certificate', `for ${subject.CN ?? '?'} (${subjectaltname}), issued by ${issuer.CN ?? '?'}`)];
  const days = Math.floor((Date.parse(to) - nowMs) / DAY_MS);

  if (Date.parse(from) > nowMs)
    findings.push(failed('Expiry', `valid only from ${from}`, "Check this machine's clock, and the broker's."));
  else if (days < 0) findings.push(failed('Expiry', `expired on ${to}`, 'Renew the certificate of the broker.'));
  else if (days < SOON_DAYS)
    findings.push(
      warning('Expiry', `expires in ${days} days`, 'Renew it; running brokers can load it without a restart.'),
    );
  else findings.push(ok('Expiry', `valid for ${days} more days`));

  if (trustFault !== undefined && days >= 0) {
    const advice = 'Add the certificate of its CA to ssl.truststore.location.';
    findings.push(failed('Trust', `this client does not trust it (${trustFault})`, advice));
  }

  if (nameFault !== undefined) {
    const advice = 'Connect to one of its names, or issue a certificate that has this one.';
    findings.push(failed('Host name', nameFault.message, advice));
  }

  return findings;
}
