export { DiskStorage } from './disk/disk-storage.ts';
export { FileSlice } from './file-slice.ts';
export { ForwardingStorage } from './forwarding-storage.ts';
export { MemoryStorage } from './memory/memory-storage.ts';
export { baseName, parentOf } from './paths.ts';
export { deferring, type ReleaseLock, type Storage, type StorageFile } from './ports.ts';
export { type Change, ChangeApplier, type ChangeWriter } from './write-behind/change.ts';
export { separateDisks, singleDisk } from './write-behind/disks.ts';
export { WriteBehindStorage } from './write-behind/write-behind-storage.ts';
