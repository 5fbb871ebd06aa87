export { checkStore } from './check-store.ts';
export { type ListedObject, type ObjectStore, ObjectStoreError, type StoredObject } from './object-store.ts';
