/** Reads the cluster state and the CA state that the operator has stored in Kubernetes. */
import { CA_STATE_KEY, type CertificateAuthority } from '../core/cluster/certificate-authority.ts';
import { CLUSTER_STATE_KEY, type ClusterState } from '../core/cluster/cluster-state.ts';
import type { CaName, Names } from '../core/cluster/names.ts';
import { KAFKA } from '../core/cluster/resources.ts';
import { CONFIG_MAP, SECRET } from '../core/kinds.ts';
import type { KubeObject } from '../core/objects.ts';
import { belongsTo } from '../core/ownership.ts';
import { secretText } from '../core/secrets.ts';
import type { CachedClient } from './cached-client.ts';

function parse<Value>(object: KubeObject | undefined, { cluster }: Names, text: string | undefined): Value | undefined {
  const owner = { apiVersion: KAFKA.apiVersion, kind: KAFKA.kind, metadata: { name: cluster } };
  return object !== undefined && text !== undefined && belongsTo(object, owner) ? JSON.parse(text) : undefined;
}

export function readClusterState(objects: CachedClient, names: Names): ClusterState | undefined {
  const configMap = objects.get(CONFIG_MAP, names.namespace, names.clusterState);
  return parse(configMap, names, configMap?.data?.[CLUSTER_STATE_KEY]);
}

export function readCaState(objects: CachedClient, names: Names, which: CaName): CertificateAuthority | undefined {
  const secret = objects.get(SECRET, names.namespace, names.ca(which).state);
  return parse(secret, names, secretText(secret, CA_STATE_KEY));
}
