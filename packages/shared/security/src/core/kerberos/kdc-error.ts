/** Reads the message with which a KDC rejects a request (KRB-ERROR; RFC 4120, sections 5.9.1 and 5.2.7.5). */
import { DerTag, type DerValue, readInteger, readUntrustedDer } from '../der/reader.ts';
import { readFields, requiredField, textOf } from './asn1-types.ts';
import { Application, encoded } from './messages.ts';

export interface KdcError {
  readonly message: string;
  /** Defined if the KDC requires pre-authentication: the types of the keys that it accepts, if it names any. */
  readonly preAuthenticationTypes: readonly number[] | undefined;
}

const PREAUTH_REQUIRED = 25;
const ETYPE_INFO2 = 19;

const EXPLANATIONS: Readonly<Record<number, string>> = {
  6: 'the KDC does not know the client principal',
  7: 'the KDC does not know the service principal',
  14: 'the KDC supports none of the encryption types; compare them with the keys of both principals',
  24: 'the KDC rejects the key; check that the keytab is up to date',
  37: 'the clocks of this machine and the KDC differ too much',
};

/**
 * Returns undefined if the response is not an error.
 *
 * @throws CorruptDataError
 */
export function readKdcError(response: Uint8Array): KdcError | undefined {
  if (readUntrustedDer(response)[0]?.tag !== DerTag.APPLICATION + Application.ERROR) return undefined;
  const error = readFields(response, Application.ERROR);
  const code = readInteger(requiredField(error, 6));
  const text = error.get(11);
  const explanation = EXPLANATIONS[code] ?? (text && textOf(text));
  return {
    message: `Kerberos error ${code}${explanation ? `: ${explanation}` : ''}`,
    preAuthenticationTypes: code === PREAUTH_REQUIRED ? readAcceptedTypes(error.get(12)) : undefined,
  };
}

function readAcceptedTypes(methods: DerValue | undefined): number[] {
  const info = readList(methods).find((method) => readInteger(requiredField(method, 1)) === ETYPE_INFO2);
  return readList(info?.get(2)).map((entry) => readInteger(requiredField(entry, 0)));
}

/** Reads an octet string that contains a sequence of sequences. */
function readList(octets: DerValue | undefined): ReadonlyMap<number, DerValue>[] {
  const list = octets && readUntrustedDer(octets.content)[0];
  return list === undefined ? [] : readUntrustedDer(list.content).map((element) => readFields(encoded(element)));
}
