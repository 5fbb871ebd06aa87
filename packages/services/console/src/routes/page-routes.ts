/** Serves the page's static files. They need no login, because they contain no secrets and must show the login form. */
import { Buffer } from 'node:buffer';
import { gunzipSync } from 'node:zlib';
import type { HttpRequest, HttpResponse, Route } from '@skarab/http';
import { ConsoleError } from '../host/console-error.ts';

const TYPES: Readonly<Record<string, string>> = {
  html: 'text/html; charset=utf-8',
  js: 'text/javascript; charset=utf-8',
  css: 'text/css; charset=utf-8',
  svg: 'image/svg+xml',
};
/**
 * The Content Security Policy: the browser runs only the page's own script, connects only to the console, and refuses
 * to turn any string into HTML.
 */
const POLICY = [
  "default-src 'none'",
  ...['script', 'style', 'img', 'connect'].map((kind) => `${kind}-src 'self'`),
  ...['base-uri', 'form-action', 'frame-ancestors'].map((directive) => `${directive} 'none'`),
  "require-trusted-types-for 'script'",
].join('; ');
const ACCEPTS_GZIP = /(^|,)\s*gzip\s*(?!\s*;\s*q=0(\.0*)?\s*(,|$))(;|,|$)/i;

/**
 * Serves a file from dist/page.json, which tools/build/page.ts generates.
 *
 * @throws ConsoleError 404.
 */
async function fileAt(path: string, request: HttpRequest): Promise<HttpResponse> {
  const files: Readonly<Record<string, string>> = (await import('../../dist/page.json', { with: { type: 'json' } }))
    .default;
  if (files[path] === undefined) throw new ConsoleError(404, 'The page has no such file.', 'Load the page again.');
  const compressed = Buffer.from(files[path], 'base64');
  const headers: Record<string, string> = {
    'content-type': TYPES[path.split('.').at(-1)!]!,
    'cache-control': path.startsWith('assets/') ? 'max-age=31536000, immutable' : 'no-cache',
    'content-security-policy': POLICY,
    'x-content-type-options': 'nosniff',
    'referrer-policy': 'no-referrer',
    vary: 'accept-encoding',
  };
  if (!ACCEPTS_GZIP.test(String(request.headers['accept-encoding'])))
    return { status: 200, headers, body: gunzipSync(compressed) };
  return { status: 200, headers: { ...headers, 'content-encoding': 'gzip' }, body: compressed };
}

export function pageRoutes(): Route[] {
  return [
    { method: 'GET', path: '/', isPage: true, handle: (request) => fileAt('index.html', request) },
    { method: 'GET', path: '/assets/:file', handle: (request) => fileAt(`assets/${request.params['file']}`, request) },
  ];
}
