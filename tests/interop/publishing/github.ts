/**
 * A stand-in for GitHub: the part of its API that gh uses for a release, a real git repository, Pages, and the token
 * service of Actions. It follows GitHub's documentation, and has not been compared with GitHub itself.
 */
import { execFileSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { mkdirSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { join } from 'node:path';
import type { Handler, OnWrite } from './http.ts';

export const REPOSITORY = 'owner/skarab';
export const GITHUB_TOKEN = 'throwaway-github-token';
export const PAGES_PATH = '/pages/skarab';

interface Asset {
  readonly id: number;
  readonly state: 'starter' | 'uploaded';
  readonly digest: string;
  content: Buffer;
}

interface StoredRelease {
  readonly id: number;
  readonly fields: { tag_name: string; draft: boolean; prerelease: boolean; body: string };
  readonly assets: Map<string, Asset>;
}

type Result = readonly [status: number, body?: object | Buffer, headers?: Record<string, string>];

export class GitHub {
  readonly releases: StoredRelease[] = [];
  /** The tag of the latest release. */
  latest: string | undefined;
  /** The next upload stays incomplete, as if its connection had failed. */
  breaksUpload = false;
  /** Files that the site serves in place of the published ones. */
  readonly forgedPages = new Map<string, Buffer>();
  readonly #repository: string;
  readonly #onWrite: OnWrite;
  /** The commit that Pages serves. */
  #deployed: string;
  #nextId = 1;

  constructor(directory: string, onWrite: OnWrite) {
    this.#repository = join(directory, `${REPOSITORY}.git`);
    this.#onWrite = onWrite;
    mkdirSync(this.#repository, { recursive: true });
    this.git('init', '--quiet', '--bare');
    const identity = ['-c', 'user.name=Test', '-c', 'user.email=test@example.com'];
    this.#deployed = this.git(...identity, 'commit-tree', '-m', 'Start', this.git('mktree'));
    this.git('branch', 'gh-pages', this.#deployed);
  }

  git(...args: readonly string[]): string {
    return this.#git(args).toString().trim();
  }

  /** Returns a file of the deployed site, or undefined. */
  page(path: string): Buffer | undefined {
    try {
      return this.forgedPages.get(path) ?? this.#git(['cat-file', 'blob', `${this.#deployed}:${path}`]);
    } catch {
      return undefined;
    }
  }

  readonly handle: Handler = (request, body, response) => {
    const url = new URL(request.url!, `https://${request.headers.host}`);
    const [status, result, headers = { 'content-type': 'application/json' }] = this.#route(request, url, body);
    response.writeHead(status, headers).end(Buffer.isBuffer(result) ? result : JSON.stringify(result));
  };

  #git(args: readonly string[], input: Buffer = Buffer.alloc(0), env = {}): Buffer {
    const options = { cwd: this.#repository, input, env: { ...process.env, ...env }, maxBuffer: 2 ** 28 };
    return execFileSync('git', args, { ...options, stdio: 'pipe' });
  }

  #route(request: IncomingMessage, url: URL, body: Buffer): Result {
    const path = decodeURIComponent(url.pathname);
    const found = (content: Buffer | undefined): Result => (content ? [200, content, {}] : [404, {}]);
    if (path.startsWith(`${PAGES_PATH}/`)) return found(this.page(path.slice(PAGES_PATH.length + 1)));
    if (path.startsWith(`/${REPOSITORY}.git/`)) return this.#serveGit(request, url, body);
    if (path === '/id-token') {
      const parts = [{ alg: 'none' }, { sub: `repo:${REPOSITORY}`, iss: url.origin }, {}];
      return [200, { value: parts.map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.') }];
    }

    const [, tag, name] = /\/releases\/download\/([^/]+)\/(.+)/.exec(path) ?? [];
    if (name !== undefined) return found(this.#published(tag!)?.assets.get(name)?.content);
    if (request.headers.authorization !== `token ${GITHUB_TOKEN}`) return [401, { message: 'Bad credentials' }];
    return this.#callApi(`${request.method} ${path.replace(`/api/v3/repos/${REPOSITORY}`, '')}`, url, body);
  }

  #callApi(call: string, url: URL, body: Buffer): Result {
    const describe = (release: StoredRelease): object => describeRelease(release, url.origin);
    const written = (result: Result): Result => {
      this.#onWrite(`GitHub: ${call}${url.search}`);
      return result;
    };
    const [, key] = /\/(\d+)|\/tags\/(.*)/.exec(call)?.filter(Boolean) ?? [];
    const release = this.releases.find(({ id }) => id === Number(key));
    const assets = this.releases.flatMap(({ assets }) => [...assets].map(([name, asset]) => ({ assets, name, asset })));
    const stored = assets.find(({ asset }) => asset.id === Number(key));

    switch (call.replace(`/${key}`, '/KEY')) {
      case 'GET /pages':
        return [200, { html_url: `${url.origin}${PAGES_PATH}/`, source: { branch: 'gh-pages', path: '/' } }];
      case 'POST /pages/builds':
        this.#deployed = this.git('rev-parse', 'gh-pages');
        return written([201, { status: 'queued' }]);
      case 'GET /releases':
        return [200, this.releases.map(describe)];
      case 'GET /releases/KEY':
        return [200, describe(release!)];
      case 'GET /releases/tags/KEY':
        return this.#published(key!) ? [200, describe(this.#published(key!)!)] : [404, { message: 'Not Found' }];
      case 'POST /api/graphql': {
        const { tagName } = JSON.parse(`${body}`).variables;
        const one = this.releases.find(({ fields }) => fields.tag_name === tagName);
        return [
          200,
          { data: { repository: { release: one ? { databaseId: one.id, isDraft: one.fields.draft } : null } } },
        ];
      }
      case 'POST /releases':
        this.releases.push({ id: this.#nextId++, fields: JSON.parse(`${body}`), assets: new Map() });
        return written([201, describe(this.releases.at(-1)!)]);
      case 'PATCH /releases/KEY': {
        const { make_latest: isLatest = 'true', ...fields } = JSON.parse(`${body}`);
        Object.assign(release!.fields, fields);
        if (isLatest === 'true') this.latest = release!.fields.tag_name;
        return written([200, describe(release!)]);
      }
      case 'POST /releases/KEY/assets': {
        // GitHub replaces special characters in a name.
        const name = url.searchParams.get('name')!.replaceAll(/[^\w.+@-]/g, '.');
        if (release!.assets.has(name) || !release!.fields.draft) return [422, { message: 'Validation Failed' }];
        const state = this.breaksUpload ? 'starter' : 'uploaded';
        const content = this.breaksUpload ? Buffer.alloc(0) : body;
        release!.assets.set(name, { id: this.#nextId++, state, content, digest: `sha256:${hash('sha256', content)}` });
        this.breaksUpload = false;
        return written([201, {}]);
      }
      case 'GET /releases/assets/KEY':
        return [200, stored!.asset.content, {}];
      case 'DELETE /releases/assets/KEY':
        stored!.assets.delete(stored!.name);
        return written([204]);
      default:
        return [404, { message: `The stand-in has no ${call}` }];
    }
  }

  #published(tag: string): StoredRelease | undefined {
    return this.releases.find(({ fields }) => fields.tag_name === tag && !fields.draft);
  }

  #serveGit({ method, headers }: IncomingMessage, url: URL, body: Buffer): Result {
    const credentials = Buffer.from(headers.authorization?.slice('Basic '.length) ?? '', 'base64').toString();
    if (url.href.endsWith('git-receive-pack') && !credentials.endsWith(`:${GITHUB_TOKEN}`))
      return [401, {}, { 'www-authenticate': 'Basic realm="GitHub"' }];

    const before = this.git('rev-parse', 'gh-pages');
    const output = this.#git(['http-backend'], body, {
      GIT_PROJECT_ROOT: join(this.#repository, '../..'),
      GIT_HTTP_EXPORT_ALL: '1',
      REMOTE_USER: 'publisher',
      REQUEST_METHOD: method,
      PATH_INFO: url.pathname,
      QUERY_STRING: url.search.slice(1),
      CONTENT_TYPE: headers['content-type'],
    });
    if (this.git('rev-parse', 'gh-pages') !== before) this.#onWrite('GitHub: push');
    const end = output.indexOf('\r\n\r\n');
    const type = /^Content-Type: (.*)/m.exec(output.toString('utf8', 0, end))![1]!;
    return [200, output.subarray(end + 4), { 'content-type': type }];
  }
}

function describeRelease({ id, fields, assets }: StoredRelease, origin: string): object {
  const releases = `${origin}/api/v3/repos/${REPOSITORY}/releases`;
  return {
    ...fields,
    id,
    url: `${releases}/${id}`,
    upload_url: `${releases}/${id}/assets{?name,label}`,
    assets: Array.from(assets, ([name, { id, state, digest }]) => {
      return { id, name, state, url: `${releases}/assets/${id}`, digest };
    }),
  };
}
