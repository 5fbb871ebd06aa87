export { ConnectServer, type ConnectServerOptions, type InitialConnector, type Listener } from './connect-server.ts';
export { ConnectWorker, type ConnectWorkerOptions, type WorkerOptions } from './connect-worker.ts';
export { ConnectError, WrongWorkerError } from './core/connect-error.ts';
export type { ConnectorInfo, ConnectorStatus } from './core/views.ts';
export type { Herder, PutOptions } from './herder/herder.ts';
export type { ConnectorOffset } from './herder/offset-admin.ts';
export type { LeaderPort, WorkerRequest } from './herder/worker-request.ts';
export { httpLeaderPort, workerRoutes } from './rest/worker-routes.ts';
export { parseWorkerOptions, toHttpProperties } from './worker-properties.ts';

// Only the command line and the replicator use the following exports.

/** @internal */
export { knownToClients } from './core/client-properties.ts';
/** @internal */
export { OfflineConnectors } from './offline-connectors.ts';
/** @internal */
export { createInternalTopics, scriptCode, serviceCode } from './worker-properties.ts';
