/**
 * The principals of clients that authenticate with a certificate.
 */
import type { X509Certificate } from 'node:crypto';
import { type Principal, USER_TYPE } from '../principal.ts';
import { subjectOf } from './distinguished-name.ts';
import { parsePrincipalMapper } from './principal-mapper.ts';

/** Returns the principal of a certificate; undefined if no rule applies to its subject. */
export type CertificatePrincipal = (certificate: X509Certificate) => Principal | undefined;

/**
 * `rules`: the value of `ssl.principal.mapping.rules`.
 *
 * @throws ConfigError
 */
export function certificatePrincipal(rules: string): CertificatePrincipal {
  const nameOf = parsePrincipalMapper(rules);
  return (certificate) => {
    const name = nameOf(subjectOf(certificate));
    return name === undefined ? undefined : { type: USER_TYPE, name };
  };
}
