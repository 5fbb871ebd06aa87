/** Loads the server's packages once a command needs them, because that takes most of the start. */
import type { FormatDirectories, StartNode } from './running-node.ts';

export const loadFormatter = async (): Promise<FormatDirectories> =>
  (await import('./format-directories.ts')).formatDirectories;

export const loadStartNode = async (): Promise<StartNode> => (await import('./start-node.ts')).startNode;
