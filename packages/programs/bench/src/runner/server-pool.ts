/**
 * Keeps at most one running server per system. A server starts on first use. It is replaced when a scenario needs
 * another kind of server.
 */
import type { Server } from '../systems/server.ts';
import { ONE_NODE, type ServerKind } from '../systems/server-kind.ts';
import type { SystemUnderTest } from '../systems/system.ts';

export class ServerPool {
  readonly #workDirectory: string;
  readonly #servers = new Map<string, { readonly kind: ServerKind; readonly server: Server }>();

  constructor(workDirectory: string) {
    this.#workDirectory = workDirectory;
  }

  isRunning(system: SystemUnderTest, kind: ServerKind = ONE_NODE): boolean {
    return this.#servers.get(system.name)?.kind === kind;
  }

  /** Returns the system's server of this kind; starts it if it is not running. */
  async get(system: SystemUnderTest, kind: ServerKind = ONE_NODE): Promise<Server> {
    const running = this.#servers.get(system.name);
    if (running?.kind === kind) return running.server;
    await this.discard(system);
    const server = await kind.create(system, this.#workDirectory);
    try {
      await server.start();
      await kind.prepare?.(server);
    } catch (error) {
      await server.discard();
      throw error;
    }
    this.#servers.set(system.name, { kind, server });
    return server;
  }

  /** Kills the system's server, if one is running, and removes its data. */
  async discard(system: SystemUnderTest): Promise<void> {
    const server = this.#servers.get(system.name)?.server;
    this.#servers.delete(system.name);
    await server?.discard();
  }

  /** Kills the system's server, but keeps its data: deleting thousands of files would slow down later file creation. */
  async kill(system: SystemUnderTest): Promise<void> {
    await this.#servers.get(system.name)?.server.kill();
    this.#servers.delete(system.name);
  }

  /** Kills all servers that are not of this kind, and removes their data. */
  async keepOnly(kind: ServerKind | undefined): Promise<void> {
    for (const [name, running] of this.#servers) {
      if (running.kind === kind) continue;
      this.#servers.delete(name);
      await running.server.discard();
    }
  }
}
