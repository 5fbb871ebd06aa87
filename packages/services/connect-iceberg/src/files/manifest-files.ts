/** Reads and writes manifests and manifest lists. */
import { Buffer } from 'node:buffer';
import { CorruptDataError, getOrInsert } from '@skarab/base';
import { LruCache } from '@skarab/connect-plugins/data';
import { Chunks } from '@skarab/data-files';
import { readContainer, writeContainer } from '@skarab/data-files/avro';
import { AvroSchema } from '@skarab/schemas';
import { avroValueReader, avroWriter } from '@skarab/serde/format';
import { Content, liveCountOf, type Manifest, type ManifestEntry, Status, sumOf } from '../core/manifest.ts';
import { MANIFEST_LIST_SCHEMA } from '../core/manifest-schemas.ts';
import type { Snapshot, SnapshotId } from '../core/metadata.ts';
import type { TableView } from '../table/table-view.ts';

const NO_PREFIX = new Uint8Array(0);
const codecs = new LruCache<string, { read: ReturnType<typeof avroValueReader>; write: ReturnType<typeof avroWriter> }>(
  64,
);

const codecOf = (schemaText: string) =>
  getOrInsert(codecs, schemaText, () => {
    // Older versions of Iceberg had other names for the counts.
    const { root } = new AvroSchema(schemaText.replaceAll('_data_files_count"', '_files_count"'));
    return { read: avroValueReader(root), write: avroWriter(root, {}) };
  });

async function readAvro<Value>({ storage }: TableView, location: string): Promise<Generator<Value>> {
  return readContainer(await storage.readImmutable(location), (text) => codecOf(text).read) as Generator<Value>;
}

/** Returns the size of the file. */
async function writeAvro(
  view: TableView,
  location: string,
  header: Record<string, string> & { 'avro.schema': string },
  values: readonly object[],
): Promise<number> {
  const { write } = codecOf(header['avro.schema']);
  const chunks = new Chunks(1 << 16);
  for (const value of values) chunks.append(write(value, NO_PREFIX));
  const bytes = Buffer.concat(
    await writeContainer({ ...header, 'avro.codec': 'deflate', 'format-version': '2' }, chunks.finish(), view.context),
  );
  await view.storage.put(location, [bytes]);
  return bytes.length;
}

/** The files of a table that was upgraded from format version 1 lack the content and the sequence numbers. */
export async function readManifestList(view: TableView, snapshot: Snapshot | undefined): Promise<Manifest[]> {
  const manifests = snapshot === undefined ? [] : await readAvro<Manifest>(view, snapshot['manifest-list']);
  return Array.from(manifests, (manifest) => {
    if (manifest.added_files_count == null || manifest.existing_files_count == null)
      throw new CorruptDataError(`The manifest ${manifest.manifest_path} has no file counts; run rewrite_manifests`);
    return manifest.content === undefined
      ? { ...manifest, content: 0, sequence_number: 0, min_sequence_number: 0 }
      : manifest;
  });
}

/** Returns the live entries, with the values that they inherit from the manifest. */
export async function readEntries(view: TableView, manifest: Manifest): Promise<Iterable<ManifestEntry>> {
  const { partition_spec_id: specId, sequence_number: inherited, manifest_path: path } = manifest;
  const entries = await readAvro<ManifestEntry>(view, path);
  const layout = view.manifestLayout(specId);

  return (function* () {
    let count = 0;
    for (const { status, snapshot_id, sequence_number, file_sequence_number, data_file: file } of entries) {
      if (status === Status.deleted) continue;
      count++;
      yield {
        status,
        snapshot_id: snapshot_id ?? manifest.added_snapshot_id,
        sequence_number: sequence_number ?? inherited,
        file_sequence_number:
          file_sequence_number ?? (status === Status.added || inherited === 0 ? inherited : undefined),
        data_file: { ...file, specId, content: file.content ?? Content.data, partition: layout.decode(file.partition) },
      };
    }
    // A truncated manifest must not make files look unused.
    if (count < liveCountOf(manifest)) throw new CorruptDataError(`The manifest ${path} lacks entries`);
  })();
}

/** Writes a manifest for the view's next snapshot. All entries have one spec, and are either data or deletes. */
export async function writeManifest(
  view: TableView,
  snapshotId: SnapshotId,
  entries: readonly ManifestEntry[],
): Promise<Manifest> {
  const { specId, content } = entries[0]!.data_file;
  const layout = view.manifestLayout(specId);
  const path = view.newLocation('metadata', '-m0.avro');
  const encoded = entries.map((entry) => ({
    ...entry,
    data_file: { ...entry.data_file, partition: layout.encode(entry.data_file.partition) },
  }));
  const counts = Object.entries(Status).flatMap(([name, status]) => {
    const matching = entries.filter((entry) => entry.status === status);
    return [
      [`${name}_files_count`, matching.length],
      [`${name}_rows_count`, sumOf(matching, (entry) => entry.data_file.record_count)],
    ];
  });
  const existing = entries.filter(({ status }) => status === Status.existing);

  return {
    manifest_path: path,
    manifest_length: await writeAvro(
      view,
      path,
      { ...layout.header, content: content === Content.data ? 'data' : 'deletes' },
      encoded,
    ),
    partition_spec_id: specId,
    content: Math.min(content, 1),
    sequence_number: view.nextSequenceNumber,
    min_sequence_number: Math.min(view.nextSequenceNumber, ...existing.map((entry) => entry.sequence_number!)),
    added_snapshot_id: snapshotId,
    partitions: layout.summarize(entries.map((entry) => entry.data_file.partition)),
    ...Object.fromEntries(counts),
  };
}

export async function writeManifestList(
  view: TableView,
  snapshot: Snapshot,
  manifests: readonly Manifest[],
): Promise<void> {
  const header = {
    'avro.schema': MANIFEST_LIST_SCHEMA,
    'snapshot-id': String(snapshot['snapshot-id']),
    'parent-snapshot-id': String(snapshot['parent-snapshot-id'] ?? null),
    'sequence-number': String(snapshot['sequence-number']),
  };
  await writeAvro(view, snapshot['manifest-list'], header, manifests);
}
