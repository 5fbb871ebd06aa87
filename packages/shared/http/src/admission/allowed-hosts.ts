/**
 * Decides which host names are allowed in a request's Host header.
 *
 * A web page can make its own host name resolve to any address (DNS rebinding). The browser then treats the server at
 * that address as the page's origin. Only the Host header reveals such a request.
 */
import { isIP } from 'node:net';
import { hostname } from 'node:os';

/** Names below these domains cannot be registered in the public DNS. */
const PRIVATE_DOMAINS = ['*.localhost', '*.internal', '*.svc', '*.cluster.local'];
const HOST_AND_PORT = /^(?:\[([^\]]+)\]|([\w.-]+?)\.?)(?::\d*)?$/;

/** Returns whether only this machine can reach a host, which may be in brackets. */
export const isLoopback = (host: string): boolean => /^((.+\.)?localhost|127(\.\d+){3}|\[?::1\]?)$/i.test(host);

/** Returns whether a string is a host name without a port, `*.DOMAIN`, or `*`. */
export const isHostPattern = (text: string): boolean => /^(\*|(\*\.)?[\w-]+(\.[\w-]+)*)$/.test(text);

export class AllowedHosts {
  readonly #patterns: readonly string[];

  /**
   * `host` is the address that the server listens on. `patterns` are host names to allow in addition to those that are
   * always allowed.
   */
  constructor(host: string, patterns: readonly string[]) {
    this.#patterns = ['localhost', host, hostname(), ...PRIVATE_DOMAINS, ...patterns].map((one) => one.toLowerCase());
  }

  /** Returns whether the value of a Host header, such as `localhost:8081`, names an allowed host. */
  has(hostHeader: string): boolean {
    const [, bracketed, name = bracketed] = HOST_AND_PORT.exec(hostHeader.toLowerCase()) ?? [];
    if (name === undefined) return false;
    // Containers reach each other by names without a dot, which the public DNS does not resolve.
    if (isIP(name) !== 0 || !hostHeader.includes('.')) return true;
    return this.#patterns.some((one) => (one.startsWith('*') ? name.endsWith(one.slice(1)) : name === one));
  }
}
