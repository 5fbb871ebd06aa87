/** Converts cipher suite names from Java's form, which is the IANA form, to OpenSSL's form. */

/**
 * Returns OpenSSL's name of a cipher suite, such as ECDHE-RSA-AES128-GCM-SHA256 for
 * TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256. The suites of TLS 1.3 have the same name in Java and OpenSSL.
 */
export function toOpenSslName(suite: string): string {
  if (!suite.includes('_WITH_')) return suite;
  return suite
    .replace(/^(TLS|SSL)_/, '')
    .replace(/^RSA_WITH_/, '')
    .replace('_WITH_', '-')
    .replace(/_(\d+)/, '$1')
    .replace('CHACHA20_POLY1305_SHA256', 'CHACHA20-POLY1305')
    .replace('_CBC', '')
    .replaceAll('_', '-');
}
