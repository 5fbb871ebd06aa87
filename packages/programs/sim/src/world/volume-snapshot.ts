import type { Storage } from '@skarab/storage';

/** Takes a crash-consistent snapshot of a directory. Returns the function that restores it. */
export function takeSnapshot(storage: Storage, directory: string): () => void {
  const entries = storage.list(directory).map(({ name, isDirectory }) => {
    const path = `${directory}/${name}`;
    if (isDirectory) return takeSnapshot(storage, path);
    const bytes = Uint8Array.from(storage.readFile(path)!);
    return () => storage.replaceFile(path, bytes);
  });

  return () => {
    storage.delete(directory);
    storage.makeDirectory(directory);
    for (const restore of entries) restore();
  };
}
