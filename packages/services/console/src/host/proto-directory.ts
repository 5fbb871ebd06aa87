import { readdirSync, readFileSync } from 'node:fs';
import { join, sep } from 'node:path';
import { ConfigError, messageOf } from '@skarab/base';
import { ProtoFiles } from '@skarab/serde';

/**
 * Loads the .proto files below a directory. It leaves out hidden directories, in which a mounted ConfigMap has a second
 * copy of each file.
 *
 * @throws ConfigError
 */
export function loadProtoFiles(directory: string): ProtoFiles {
  try {
    const paths = readdirSync(directory, { recursive: true, encoding: 'utf8' })
      .map((path) => path.replaceAll(sep, '/'))
      .filter((path) => path.endsWith('.proto') && !/(^|\/)\./.test(path))
      .sort();
    if (paths.length === 0) throw new Error('it has no .proto file');
    return new ProtoFiles(new Map(paths.map((path) => [path, readFileSync(join(directory, path), 'utf8')])));
  } catch (error) {
    throw new ConfigError('protobuf.directory', directory, `cannot be loaded: ${messageOf(error)}`);
  }
}
