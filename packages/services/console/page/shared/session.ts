import { createContext } from 'preact';
import { useContext } from 'preact/hooks';
import type { Brokers } from '../../src/api/cluster.ts';
import type { ClusterSummary, Session } from '../../src/api/common.ts';
import { urlOf } from './api.ts';
import { ONCE, useLoaded } from './loaded.ts';
import { currentRoute } from './route.ts';

export const SessionContext = createContext<Session>(undefined as never);

export const useCluster = (): ClusterSummary =>
  useContext(SessionContext).clusters.find(({ name }) => name === currentRoute().cluster)!;

export function useIsWritable(): boolean {
  const session = useContext(SessionContext);
  const cluster = useCluster();
  return !session.isReadOnly && !cluster.isReadOnly;
}

/** Returns whether the ACLs allow the user to perform an operation on the cluster. */
export function useClusterPermission(operation: string): boolean {
  const { isReadOnly } = useContext(SessionContext);
  return (
    useLoaded<Brokers>(isReadOnly ? undefined : urlOf(['brokers']), ONCE).data?.operations.includes(operation) ?? false
  );
}
