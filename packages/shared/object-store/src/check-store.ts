import { Buffer } from 'node:buffer';
import { type ObjectStore, ObjectStoreError } from './object-store.ts';

const CONTENT = Buffer.from('Skarab has written this object to check its access. It can be deleted.\n');

/**
 * Writes, reads, lists and deletes a small object at `key`.
 *
 * @throws ObjectStoreError, with one sentence that says what is wrong.
 */
export async function checkStore(store: ObjectStore, key: string, signal: AbortSignal): Promise<void> {
  const wrong = (what: string): ObjectStoreError =>
    new ObjectStoreError('REFUSED', `The store ${what} the object ${key} that it has just taken; check the endpoint`);
  await store.put(key, [CONTENT], { signal });
  try {
    const pieces: Buffer[] = [];
    await store.read(key, { position: 7, size: 20, signal, receive: (piece) => pieces.push(Buffer.from(piece)) });
    if (!Buffer.concat(pieces).equals(CONTENT.subarray(7, 27))) throw wrong('does not return');
    const listed = await Array.fromAsync(store.list(key, signal));
    if (!listed.some((object) => object.key === key)) throw wrong('does not list');
  } catch (error) {
    await store.delete(key, signal).catch(() => {});
    throw error;
  }
  await store.delete(key, signal);
}
