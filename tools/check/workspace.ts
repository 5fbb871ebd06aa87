/**
 * Reads the input of the checks: the text files that git tracks or would add, and the packages with their manifests.
 */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';

export interface Manifest {
  readonly name?: string;
  readonly description?: string;
  readonly license?: string;
  readonly exports?: string | Readonly<Record<string, unknown>>;
  readonly bin?: unknown;
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly devDependencies?: Readonly<Record<string, string>>;
  readonly optionalDependencies?: Readonly<Record<string, string>>;
  readonly peerDependencies?: Readonly<Record<string, string>>;
}

export interface Package {
  /** The directory below packages/, such as `server/log`. */
  readonly directory: string;
  readonly manifest: Manifest;
}

export interface SourceFile {
  /** Relative to the root, with slashes. */
  readonly path: string;
  readonly text: string;
}

export interface Workspace {
  readonly root: string;
  readonly manifest: Manifest;
  readonly packages: readonly Package[];
  readonly files: readonly SourceFile[];
}

export interface Finding {
  readonly where: string;
  readonly what: string;
}

const MAX_TEXT_BYTES = 4_000_000;

/** Reads the working tree under `root`, which must be a git repository. */
export function readWorkspace(root: string): Workspace {
  const listed = execFileSync('git', ['ls-files', '-z', '--cached', '--others', '--exclude-standard'], {
    cwd: root,
    maxBuffer: 1 << 28,
  });
  const paths = [...new Set(listed.toString().split('\0'))]
    .filter((path) => path !== '' && existsSync(join(root, path)))
    .sort();

  const files = paths.flatMap((path) => {
    const stat = statSync(join(root, path));
    if (!stat.isFile() || stat.size > MAX_TEXT_BYTES) return [];
    const bytes = readFileSync(join(root, path));
    return bytes.subarray(0, 8000).includes(0) ? [] : [{ path, text: bytes.toString() }];
  });

  const manifestAt = (path: string): Manifest => JSON.parse(readFileSync(join(root, path), 'utf8')) as Manifest;
  const directories = new Set(paths.flatMap((path) => packageDirectoryOf(path) ?? []));
  const packages = [...directories].map((directory) => {
    const path = `packages/${directory}/package.json`;
    return { directory, manifest: existsSync(join(root, path)) ? manifestAt(path) : {} };
  });
  return { root, manifest: manifestAt('package.json'), packages, files };
}

/** Returns the directory below packages/ of the package that holds a file. */
export function packageDirectoryOf(path: string): string | undefined {
  return /^packages\/([^/]+\/[^/]+)\//.exec(path)?.[1];
}

/** Returns the TypeScript files; generated ones only with `includeGenerated`. */
export function typeScriptFiles(workspace: Workspace, includeGenerated = false): SourceFile[] {
  const isGenerated = (path: string): boolean => path.includes('/generated/');
  return workspace.files.filter((file) => /\.tsx?$/.test(file.path) && (includeGenerated || !isGenerated(file.path)));
}

/** Returns the closest manifest above a file outside packages/, such as that of an example. */
export function projectManifestOf(workspace: Workspace, path: string): Manifest {
  for (let end = path.lastIndexOf('/'); end > 0; end = path.lastIndexOf('/', end - 1)) {
    const own = workspace.files.find((file) => file.path === `${path.slice(0, end)}/package.json`);
    if (own !== undefined) return JSON.parse(own.text) as Manifest;
  }
  return {};
}

/** True for tests and tools, which may import development dependencies and from any layer. */
export function isTest(path: string): boolean {
  return (
    path.endsWith('.test.ts') ||
    /^packages\/[^/]+\/[^/]+\/test\//.test(path) ||
    /^(?:tools|tests|examples)\//.test(path)
  );
}
