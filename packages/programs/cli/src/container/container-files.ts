import { existsSync, readFileSync } from 'node:fs';

/** Read access to the files of a container. */
export interface ContainerFiles {
  exists(path: string): boolean;
  /** @throws Node's error if the file cannot be read. */
  read(path: string): string;
}

export const containerFiles: ContainerFiles = { exists: existsSync, read: (path) => readFileSync(path, 'utf8') };
