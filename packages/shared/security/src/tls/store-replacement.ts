/**
 * Checks whether a key store may replace another one while its listener is open: the new certificate must be for the
 * same node.
 *
 * Source: org.apache.kafka.common.security.ssl.SslFactory.CertificateEntries.
 */
import type { X509Certificate } from 'node:crypto';
import type { CertificateStore } from './certificate-store.ts';
import { subjectOf } from './distinguished-name.ts';
import type { SslConfigs } from './ssl-stores.ts';

interface Entry {
  readonly alias: string;
  readonly certificate: X509Certificate;
}

/** The GeneralName tag of each type of subject alternative name. Java's messages print these numbers. */
const nameTypes: Readonly<Record<string, number>> = { email: 1, DNS: 2, URI: 6, 'IP Address': 7 };

/** Returns Kafka's message if the store may not be replaced, else undefined. */
export function replacementFault(
  previous: CertificateStore,
  next: CertificateStore,
  configs: SslConfigs,
): string | undefined {
  const allowsNames = configs.get('ssl.allow.dn.changes');
  const allowsHosts = configs.get('ssl.allow.san.changes');
  if (allowsNames && allowsHosts) return undefined;
  const before = entriesOf(previous);
  const after = entriesOf(next);
  if (before.length !== after.length)
    return `Keystore entries do not match, existing store contains ${before.length} entries, new store contains ${after.length} entries`;
  const pairs = before.map((entry, i) => [entry, after[i]!] as const);
  return (
    (allowsNames ? undefined : firstFault(pairs, subjectFault)) ??
    (allowsHosts ? undefined : firstFault(pairs, alternativeNamesFault))
  );
}

function firstFault(
  pairs: readonly (readonly [Entry, Entry])[],
  faultOf: (before: Entry, after: Entry) => string | undefined,
): string | undefined {
  return pairs.map(([before, after]) => faultOf(before, after)).find((fault) => fault !== undefined);
}

function subjectFault(before: Entry, after: Entry): string | undefined {
  const [old, fresh] = [before, after].map(({ certificate }) => subjectOf(certificate));
  if (old!.toLowerCase() === fresh!.toLowerCase()) return undefined;
  return `Keystore DistinguishedName does not match:  existing={alias=${before.alias}, DN=${spaced(old!)}}, new={alias=${after.alias}, DN=${spaced(fresh!)}}`;
}

function alternativeNamesFault(before: Entry, after: Entry): string | undefined {
  const [old, fresh] = [before, after].map(({ certificate }) => alternativeNames(certificate));
  if (old!.every((name) => fresh!.includes(name))) return undefined;
  return `Keystore SubjectAltNames do not match:  existing={alias=${before.alias}, SAN=[${old!.join(', ')}]}, new={alias=${after.alias}, SAN=[${fresh!.join(', ')}]}`;
}

function entriesOf({ keys, trusted }: CertificateStore): Entry[] {
  const own = keys.flatMap(({ alias, chain }) => chain.slice(0, 1).map((certificate) => ({ alias, certificate })));
  return [...own, ...trusted.map((certificate) => ({ alias: '', certificate }))];
}

/** Java's messages have a space after each comma between the parts of a name. */
function spaced(name: string): string {
  return name.replace(/(?<!\\),/g, ', ');
}

/** Returns the names as in Java's messages, for example `[2, localhost]`. */
function alternativeNames({ subjectAltName = '' }: X509Certificate): string[] {
  return subjectAltName
    .split(', ')
    .filter((name) => name !== '')
    .map((name) => {
      const colon = name.indexOf(':');
      return `[${nameTypes[name.slice(0, colon)] ?? name.slice(0, colon)}, ${name.slice(colon + 1)}]`;
    });
}
