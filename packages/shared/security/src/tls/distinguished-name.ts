/**
 * Formats a certificate's subject as Java does, such as `CN=alice,OU=Payments,O=Example`. The result is the name of the
 * client's principal.
 *
 * Source: X500Principal.getName(), RFC 2253.
 */
import type { X509Certificate } from 'node:crypto';
import { DerTag, type DerValue, readDer, readElements, readObjectId } from '../core/der/reader.ts';

/**
 * The attributes that Java writes with a keyword, such as `CN`. It writes all other attributes by their object
 * identifiers, with their values in hexadecimal.
 */
const keywords: Readonly<Record<string, string>> = {
  '2.5.4.3': 'CN',
  '2.5.4.6': 'C',
  '2.5.4.7': 'L',
  '2.5.4.8': 'ST',
  '2.5.4.9': 'STREET',
  '2.5.4.10': 'O',
  '2.5.4.11': 'OU',
  '0.9.2342.19200300.100.1.1': 'UID',
  '0.9.2342.19200300.100.1.25': 'DC',
};
const textTags: ReadonlySet<number> = new Set([
  DerTag.UTF8_STRING,
  DerTag.PRINTABLE_STRING,
  DerTag.T61_STRING,
  DerTag.IA5_STRING,
  DerTag.GENERAL_STRING,
  DerTag.UNIVERSAL_STRING,
  DerTag.BMP_STRING,
]);
const EXPLICIT_VERSION = 0xa0;

export function subjectOf({ raw }: X509Certificate): string {
  const fields = readElements(readElements(readDer(raw))[0]);
  return formatName(fields[fields[0]?.tag === EXPLICIT_VERSION ? 5 : 4]);
}

/** Formats an X.501 name as a string. */
export function formatName(name: DerValue | undefined): string {
  return readElements(name)
    .reverse()
    .map((relativeName) => readElements(relativeName).map(formatAttribute).join('+'))
    .join(',');
}

function formatAttribute(attribute: DerValue | undefined): string {
  const [type, value] = readElements(attribute);
  const id = readObjectId(type);
  const keyword = keywords[id];
  if (value === undefined) return `${keyword ?? id}=`;
  if (keyword === undefined || !textTags.has(value.tag)) return `${keyword ?? id}=#${value.bytes.toString('hex')}`;
  return `${keyword}=${escapeValue(value.content.toString('utf8'))}`;
}

function escapeValue(text: string): string {
  return text
    .replace(/[,=+<>#;"\\]/g, '\\$&')
    .replaceAll('\0', '\\00')
    .replace(/^ +| +$/g, (spaces) => '\\ '.repeat(spaces.length));
}
