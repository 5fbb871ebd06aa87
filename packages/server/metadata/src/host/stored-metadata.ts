/** Reads the metadata on disk without changing a file. */
import { UnknownFormatError } from '@skarab/base';
import { raftLogDirectory, visitStoredValues } from '@skarab/raft';
import type { Storage } from '@skarab/storage';
import { MetadataDelta } from '../core/delta/metadata-delta.ts';
import { supportedFeatureRanges } from '../core/feature/feature.ts';
import { METADATA_VERSION_FEATURE } from '../core/feature/metadata-version.ts';
import { unsupportedLevel } from '../core/feature/version-range.ts';
import { EMPTY_IMAGE, type MetadataImage } from '../core/image/metadata-image.ts';
import { decodeMetadataRecord, metadataRecordType } from '../core/record/serde.ts';
import { readBootstrap } from './bootstrap-file.ts';

/**
 * Checks the records that a start would load, or else the bootstrap records.
 *
 * @throws UnknownFormatError for an unknown record or an unsupported feature level.
 * @throws StorageError if a file cannot be read.
 */
export function checkStoredMetadata(storage: Storage, logDir: string, areUnstableFeaturesEnabled: boolean): void {
  const supported = supportedFeatureRanges(areUnstableFeaturesEnabled);
  const problems = new Map<string, UnknownFormatError>();
  const check = (name: string, level: number, file: string): void => {
    const problem = unsupportedLevel(supported, name, level);
    // Only the last level of a feature counts, because lowering it is how a cluster prepares for older software.
    if (problem === null) problems.delete(name);
    else problems.set(name, new UnknownFormatError(problem, { file }));
  };

  let isEmpty = true;
  visitStoredValues(storage, raftLogDirectory(logDir), (value, file) => {
    isEmpty = false;
    if (metadataRecordType(value) !== 'FeatureLevelRecord') return;
    const record = decodeMetadataRecord(value);
    if (record.type === 'FeatureLevelRecord') check(record.data.name, record.data.featureLevel, file);
    // The metadata version is the cause of any unknown record after it, so it makes the better message.
    const problem = problems.get(METADATA_VERSION_FEATURE);
    if (problem !== undefined) throw problem;
  });

  const bootstrap = isEmpty ? readBootstrap(storage, logDir) : null;
  for (const { type, data } of bootstrap?.records ?? []) {
    if (type === 'FeatureLevelRecord') check(data.name, data.featureLevel, bootstrap!.source);
  }
  for (const problem of problems.values()) throw problem;
}

/**
 * Returns the image after all records in the directory of a metadata log, committed or not.
 *
 * @throws StorageError if a file cannot be read.
 */
export function readStoredImage(storage: Storage, directory: string): MetadataImage {
  const delta = new MetadataDelta(EMPTY_IMAGE);
  visitStoredValues(storage, directory, (value) => delta.replay(decodeMetadataRecord(value)));
  return delta.apply(EMPTY_IMAGE.provenance);
}
