export { type ObjectStore, ObjectStoreError } from './object-store.ts';
