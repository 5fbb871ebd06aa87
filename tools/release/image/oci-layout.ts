/**
 * A directory in the OCI image layout: blobs that are named by their digest, and an index of the images.
 *
 * Source: https://github.com/opencontainers/image-spec, version 1.1.
 */
import { createHash, type Hash } from 'node:crypto';
import { createWriteStream, mkdirSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import { ENTRY_TIME, type Entry, tarOf, writeTar } from '../archive.ts';
import type { Architecture } from './debian.ts';

const OCI = 'application/vnd.oci.image';

export interface Descriptor {
  readonly mediaType: string;
  /** `sha256:HEX` */
  readonly digest: string;
  readonly size: number;
  readonly platform?: { readonly os: string; readonly architecture: string };
  readonly annotations?: Readonly<Record<string, string>>;
}

export interface Layer {
  readonly descriptor: Descriptor;
  /** The digest without compression. */
  readonly diffId: string;
}

export interface Image {
  /** Undefined for an image that only carries attestations. */
  readonly architecture: Architecture | undefined;
  readonly layers: readonly Layer[];
  /** How a container runs: `User`, `Env`, `Cmd` and so on. */
  readonly config: object;
}

function hashing(hash: Hash) {
  return async function* (chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    for await (const chunk of chunks) {
      hash.update(chunk);
      yield chunk;
    }
  };
}

const digestOf = (hash: Hash): string => `sha256:${hash.digest('hex')}`;

export class OciLayout {
  readonly #directory: string;
  /** The blobs that each blob refers to, by digest. */
  readonly #references = new Map<string, readonly Descriptor[]>();
  #layerCount = 0;

  constructor(directory: string) {
    this.#directory = directory;
    mkdirSync(directory, { recursive: true });
  }

  /** Without `gzipLevel`, the layer is not compressed. */
  async addLayer(entries: readonly Entry[], gzipLevel?: number): Promise<Layer> {
    const partial = join(this.#directory, `layer-${this.#layerCount++}`);
    const plain = createHash('sha256');
    const packed = createHash('sha256');
    const output = createWriteStream(partial);
    if (gzipLevel === undefined) await pipeline(tarOf(entries), hashing(plain), output);
    else {
      const gzip = createGzip({ level: gzipLevel, chunkSize: 1024 * 1024 });
      await pipeline(tarOf(entries), hashing(plain), gzip, hashing(packed), output);
    }
    const diffId = digestOf(plain);
    const [digest, suffix] = gzipLevel === undefined ? [diffId, ''] : [digestOf(packed), '+gzip'];
    const { size } = statSync(partial);
    renameSync(partial, this.#pathOf(digest));
    return { descriptor: { mediaType: `${OCI}.layer.v1.tar${suffix}`, digest, size }, diffId };
  }

  addJson(mediaType: string, value: object, references: readonly Descriptor[] = []): Descriptor {
    const content = Buffer.from(JSON.stringify(value));
    const digest = digestOf(createHash('sha256').update(content));
    writeFileSync(this.#pathOf(digest), content);
    this.#references.set(digest, references);
    return { mediaType, digest, size: content.length };
  }

  /** Returns the descriptor of the image's manifest. */
  addImage(image: Image): Descriptor {
    const { architecture } = image;
    const platform = { os: architecture === undefined ? 'unknown' : 'linux', architecture: architecture ?? 'unknown' };
    const created = ENTRY_TIME.toISOString();
    const config = this.addJson(`${OCI}.config.v1+json`, {
      ...platform,
      created,
      config: image.config,
      rootfs: { type: 'layers', diff_ids: image.layers.map(({ diffId }) => diffId) },
      history: image.layers.map(() => ({ created })),
    });
    const layers = image.layers.map(({ descriptor }) => descriptor);
    const mediaType = `${OCI}.manifest.v1+json`;
    return {
      ...this.addJson(mediaType, { schemaVersion: 2, mediaType, config, layers }, [config, ...layers]),
      platform,
    };
  }

  /** Returns the descriptor of an index, from which a client takes the image for its platform. */
  addIndex(manifests: readonly Descriptor[]): Descriptor {
    const mediaType = `${OCI}.index.v1+json`;
    return this.addJson(mediaType, { schemaVersion: 2, mediaType, manifests }, manifests);
  }

  /**
   * Writes an archive with one image or index, and the blobs that it needs. `name` is such as `localhost/skarab:1.0.0`.
   */
  async writeArchive(path: string, name: string, top: Descriptor): Promise<void> {
    // containerd and Docker read the first name, podman and skopeo the second.
    const annotations = { 'io.containerd.image.name': name, 'org.opencontainers.image.ref.name': name };
    const index = { schemaVersion: 2, mediaType: `${OCI}.index.v1+json`, manifests: [{ ...top, annotations }] };
    await writeTar(path, [
      { path: 'oci-layout', mode: 0o644, content: JSON.stringify({ imageLayoutVersion: '1.0.0' }) },
      { path: 'index.json', mode: 0o644, content: JSON.stringify(index) },
      ...this.#blobsOf(top),
    ]);
  }

  #blobsOf({ digest }: Descriptor): Entry[] {
    const own = { path: `blobs/${digest.replace(':', '/')}`, mode: 0o644, file: this.#pathOf(digest) };
    return [own, ...(this.#references.get(digest) ?? []).flatMap((reference) => this.#blobsOf(reference))];
  }

  #pathOf(digest: string): string {
    return join(this.#directory, digest.replace(':', '-'));
  }
}
