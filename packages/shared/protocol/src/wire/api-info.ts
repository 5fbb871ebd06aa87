/**
 * The properties of an API, without its messages.
 */

/** Both ends are inclusive. */
export interface VersionRange {
  readonly min: number;
  readonly max: number;
}

/** The roles whose listeners serve an API. */
export type ApiListener = 'broker' | 'controller';

export interface ApiInfo {
  readonly key: number;
  /** The API's name as it appears in its message names, for example 'ListOffsets'. */
  readonly name: string;
  readonly validVersions: VersionRange;
  /** The versions with compact lengths and tagged fields; null if there are none. */
  readonly flexibleVersions: VersionRange | null;
  /** Whether the highest version is not final. It is hidden unless unstable versions are enabled. */
  readonly latestVersionUnstable: boolean;
  readonly listeners: readonly ApiListener[];
  /**
   * Whether the API is only for requests between brokers and controllers, which require ClusterAction on the cluster.
   */
  readonly clusterAction: boolean;
  /** Whether brokers forward the request to the active controller. */
  readonly forwardable: boolean;
}
