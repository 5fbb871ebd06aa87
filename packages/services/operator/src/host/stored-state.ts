/** Reads the cluster state and the CA state that the operator has stored in Kubernetes. */
import { parseVersioned } from '@skarab/base';
import { CA_STATE_KEY, type CertificateAuthority } from '../core/cluster/certificate-authority.ts';
import { CLUSTER_STATE_KEY, type ClusterState, parseClusterState } from '../core/cluster/cluster-state.ts';
import { EARLIER_NAMES } from '../core/cluster/earlier-names.ts';
import type { CaName, Names } from '../core/cluster/names.ts';
import { KAFKA } from '../core/cluster/resources.ts';
import { CONFIG_MAP, SECRET } from '../core/kinds.ts';
import type { KubeObject } from '../core/objects.ts';
import { belongsTo } from '../core/ownership.ts';
import { secretText } from '../core/secrets.ts';
import type { CachedClient } from './cached-client.ts';

function ownedBy<Type extends KubeObject>({ cluster }: Names, object: Type | undefined): Type | undefined {
  const owner = { apiVersion: KAFKA.apiVersion, kind: KAFKA.kind, metadata: { name: cluster } };
  return object !== undefined && belongsTo(object, owner) ? object : undefined;
}

/** @throws NewerFormatError */
export function readClusterState(objects: CachedClient, names: Names): ClusterState | undefined {
  const read = (name: string, key: string): ClusterState | undefined => {
    const text = ownedBy(names, objects.get(CONFIG_MAP, names.namespace, name))?.data?.[key];
    return text === undefined ? undefined : parseClusterState(text, `the ConfigMap ${name}`);
  };
  return read(names.clusterState, CLUSTER_STATE_KEY) ?? read(names.earlierClusterState, EARLIER_NAMES.stateKey);
}

/** @throws NewerFormatError */
export function readCaState(objects: CachedClient, names: Names, which: CaName): CertificateAuthority | undefined {
  const name = names.ca(which).state;
  const secret = ownedBy(names, objects.get(SECRET, names.namespace, name));
  const text = secretText(secret, CA_STATE_KEY) ?? secretText(secret, EARLIER_NAMES.caStateKey);
  return text === undefined ? undefined : parseVersioned('ca-state', text, `the Secret ${name}`);
}
