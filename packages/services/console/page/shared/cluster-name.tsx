import { useCluster } from './session.ts';

/** Names the current cluster, so that nobody mistakes production for another one. */
export function ClusterName() {
  const { name, isProduction } = useCluster();
  return (
    <div class={`cluster-name ${isProduction ? 'production' : ''}`}>
      <small>{isProduction ? 'Production cluster' : 'Cluster'}</small> <strong>{name}</strong>
    </div>
  );
}
