/** Loads the server's packages once a command needs them, because that takes most of the start. */
import type { StartNode } from './running-node.ts';
export const loadStartNode = async (): Promise<StartNode> => (await import('./start-node.ts')).startNode;
