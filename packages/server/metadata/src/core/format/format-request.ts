/**
 * The request to format a node's log directories. Source: org.apache.kafka.metadata.storage.Formatter.
 */
import { StateError, type Uuid } from '@skarab/base';

/** An initial controller of a dynamic quorum. */
export interface InitialController {
  readonly id: number;
  readonly directoryId: Uuid;
  readonly host: string;
  readonly port: number;
}

export interface FormatRequest {
  readonly directories: readonly string[];
  /**
   * The metadata log directory, which must be one of `directories`. If it is absent, all directories are formatted as
   * data directories.
   */
  readonly metadataLogDir?: string;
  readonly nodeId: number;
  readonly clusterId: string;
  /** False for a node with only the broker role, which needs no bootstrap records. Default true. */
  readonly isController?: boolean;
  /** Name of the listener that the initial controllers use. */
  readonly controllerListenerName: string;
  /** Undefined for a static quorum, or when the initial controllers are not specified. */
  readonly initialControllers?: readonly InitialController[];
  /** True if `controller.quorum.voters` is empty; `kraft.version` is then 1. */
  readonly hasDynamicQuorum: boolean;
  readonly ignoreFormatted: boolean;
  /** A release or metadata version such as 4.3 or 4.3-IV0; default is the newest stable one. */
  readonly releaseVersion?: string;
  /** Feature levels that override the release's defaults. */
  readonly featureLevels: ReadonlyMap<string, number>;
  readonly unstableFeatureVersionsEnabled: boolean;
  /** Initial credentials, each as `SCRAM-SHA-256=[name=alice,password=secret]`. */
  readonly scramArguments?: readonly string[];
}

/** The kind of a directory, as the storage tool prints it. */
type DirectoryKind = 'data' | 'metadata' | 'dynamic metadata' | 'dynamic metadata voter';

/** @throws StateError with Kafka's message for an invalid request. */
export function checkFormatRequest({ nodeId, clusterId, directories, metadataLogDir }: FormatRequest): void {
  if (nodeId < 0) throw new StateError('You must specify a valid non-negative node ID.');
  if (clusterId === '') throw new StateError('You must specify the cluster id.');
  if (directories.length === 0) throw new StateError('You must specify at least one directory to format');
  if (metadataLogDir !== undefined && !directories.includes(metadataLogDir)) {
    throw new StateError(
      `The specified metadata log directory, ${metadataLogDir} was not one of the given directories: [${[...directories].sort().join(', ')}]`,
    );
  }
}

export function directoryKind(directory: string, request: FormatRequest): DirectoryKind {
  const { metadataLogDir, initialControllers, nodeId } = request;
  if (directory !== metadataLogDir) return 'data';
  if (initialControllers === undefined) return 'metadata';
  return initialControllers.some(({ id }) => id === nodeId) ? 'dynamic metadata voter' : 'dynamic metadata';
}
