/** The kinds of server that loads run against. Scenarios of the same kind can share a running server. */
import { Server } from './server.ts';
import type { SystemUnderTest } from './system.ts';

export interface ServerKind {
  /** Creates and formats a server. */
  create(system: SystemUnderTest, workDirectory: string): Promise<Server>;
  /** Runs once after the start. */
  prepare?(server: Server): Promise<void>;
}

export const ONE_NODE: ServerKind = { create: (system, workDirectory) => Server.create(system, workDirectory) };
export const THREE_NODES: ServerKind = { create: (system, workDirectory) => Server.create(system, workDirectory, 3) };
