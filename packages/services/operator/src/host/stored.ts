/** Reads the cluster state and the CA state that the operator has stored in Kubernetes. */
import { AUTHORITY_KEY, type Authority } from '../core/cluster/authority.ts';
import { LEDGER_KEY, type Ledger } from '../core/cluster/ledger.ts';
import type { AuthorityName, Names } from '../core/cluster/names.ts';
import { CONFIG_MAP, SECRET } from '../core/kinds.ts';
import type { KubeObject } from '../core/objects.ts';
import { ownerOf } from '../core/ownership.ts';
import { secretText } from '../core/secrets.ts';
import type { Objects } from './objects.ts';

function parse<Value>(object: KubeObject | undefined, { cluster }: Names, text: string | undefined): Value | undefined {
  const owner = object && ownerOf(object);
  return owner?.kind === 'Kafka' && owner.name === cluster && text !== undefined ? JSON.parse(text) : undefined;
}

export function storedLedger(objects: Objects, names: Names): Ledger | undefined {
  const configMap = objects.get(CONFIG_MAP, names.namespace, names.ledger);
  return parse(configMap, names, configMap?.data?.[LEDGER_KEY]);
}

export function storedAuthority(objects: Objects, names: Names, which: AuthorityName): Authority | undefined {
  const secret = objects.get(SECRET, names.namespace, names.authority(which).state);
  return parse(secret, names, secretText(secret, AUTHORITY_KEY));
}
