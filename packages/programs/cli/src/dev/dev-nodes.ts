/**
 * Keeps a list of the nodes that `skarab dev` runs on this machine. If a second node wants the same port or directory,
 * its error message can then name the first node.
 *
 * Each running node is listed as a file in a directory that only the current user can access.
 */
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { privateDirectory } from '@skarab/base/private-directory';

export interface DevNode {
  /** The address of the listener for clients. */
  readonly bootstrapServers: string;
  readonly logDir: string;
}

const FILE = /^(\d+)\.json$/;

/**
 * Returns the directory with one file per running node, or undefined if it is unusable. The files only improve an error
 * message, so a node also runs without them.
 */
function directoryOfNodes(): string | undefined {
  try {
    return privateDirectory('skarab-dev');
  } catch {
    return undefined;
  }
}

/** Adds a node that this process runs to the list. Returns a function that removes the node again. */
export function addDevNode({ bootstrapServers, logDir }: DevNode): () => void {
  const directory = directoryOfNodes();
  if (directory === undefined) return () => {};
  const file = join(directory, `${process.pid}.json`);
  writeFileSync(file, JSON.stringify({ bootstrapServers, logDir: resolve(logDir) }));
  return () => rmSync(file, { force: true });
}

/** Returns a running node that uses the log directory or the port. Port 0 never matches. */
export function findDevNode(logDir: string, port: number): DevNode | undefined {
  return devNodes().find(
    (node) => node.logDir === resolve(logDir) || (port !== 0 && node.bootstrapServers.endsWith(`:${port}`)),
  );
}

function devNodes(): DevNode[] {
  const directory = directoryOfNodes();
  if (directory === undefined) return [];
  return readdirSync(directory).flatMap((file) => {
    const pid = FILE.exec(file)?.[1];
    if (pid === undefined) return [];
    try {
      process.kill(Number(pid), 0);
      return [JSON.parse(readFileSync(join(directory, file), 'utf8')) as DevNode];
    } catch {
      // Ignore this file. Its process has ended without removing it.
      return [];
    }
  });
}
