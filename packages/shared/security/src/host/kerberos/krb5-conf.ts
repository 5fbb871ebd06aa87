/**
 * Reads krb5.conf: the file that the system property `java.security.krb5.conf` names, or /etc/krb5.conf.
 *
 * KDCs that the file does not list are looked up in DNS. Source: MIT Kerberos, krb5.conf(5).
 */
import { resolveSrv } from 'node:dns/promises';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseEncryptionTypes } from '../../core/kerberos/encryption-names.ts';
import type { KdcAddress } from './kdc.ts';

const DEFAULT_FILE = '/etc/krb5.conf';
const KERBEROS_PORT = 88;
/** Limits the depth of includes, because files can include each other. */
const MAX_INCLUDES = 5;

export class Krb5Conf {
  /** The default realm, or '' if none is configured. */
  readonly defaultRealm: string;
  readonly #text: string;
  /** The KDCs from the system property `java.security.krb5.kdc`, which separates hosts by colons. */
  readonly #kdcs: readonly KdcAddress[];

  constructor(systemProperties: ReadonlyMap<string, string>) {
    this.#text = textOf(systemProperties.get('java.security.krb5.conf') ?? DEFAULT_FILE);
    const configured = /^\s*default_realm\s*=\s*(\S+)/m.exec(this.#text)?.[1];
    this.defaultRealm = systemProperties.get('java.security.krb5.realm') ?? configured ?? '';
    const hosts = systemProperties.get('java.security.krb5.kdc')?.split(':') ?? [];
    this.#kdcs = hosts.map((host) => ({ host, port: KERBEROS_PORT }));
  }

  /** Whether the domain is added to the short host name of a service. */
  get expandsHostNames(): boolean {
    return !/^(false|no)\b/i.test(this.#setting('dns_canonicalize_hostname') ?? '');
  }

  /** Returns the supported types in one of the lists, the preferred one first. */
  encryptionTypes(list: 'default_tkt_enctypes' | 'default_tgs_enctypes' | 'permitted_enctypes'): number[] {
    return parseEncryptionTypes(this.#setting(list) ?? this.#setting('permitted_enctypes') ?? 'DEFAULT');
  }

  #setting(name: string): string | undefined {
    return new RegExp(`^\\s*${name}[ \\t]*=[ \\t]*([^\\s#][^\\n#]*)`, 'm').exec(this.#text)?.[1];
  }

  /** Looks up a host's realm in the `[domain_realm]` section. Returns undefined if the host is not listed. */
  realmOf(host: string): string | undefined {
    const section = /^\s*\[domain_realm\]([^[]*)/m.exec(this.#text)?.[1] ?? '';
    const entries = section.matchAll(/^\s*([^\s=#;]+)\s*=\s*(\S+)/gm);
    const realms = new Map([...entries].map(([, name = '', realm = '']) => [name.toLowerCase(), realm]));
    const name = host.toLowerCase();
    let realm = realms.get(name);
    // `.b.com` and `b.com` apply to all hosts below b.com; the longest domain wins.
    for (let at = name.indexOf('.'); realm === undefined && at >= 0; at = name.indexOf('.', at + 1))
      realm = realms.get(name.slice(at)) ?? realms.get(name.slice(at + 1));
    return realm;
  }

  /**
   * Returns the KDCs of a realm.
   *
   * @throws a DNS error if the file lists none and the lookup fails.
   */
  async kdcsOf(realm: string): Promise<readonly KdcAddress[]> {
    const blocks = this.#text.matchAll(/^\s*(\S+)\s*=\s*\{([^}]*)\}/gm);
    const block = [...blocks].find(([, name]) => name === realm)?.[2] ?? '';
    const listed = [...block.matchAll(/^\s*kdc\s*=\s*(?:tcp\/)?([^\s:]+)(?::(\d+))?/gm)].map(([, host = '', port]) => ({
      host,
      port: Number(port ?? KERBEROS_PORT),
    }));
    if (listed.length > 0) return listed;
    if (realm === this.defaultRealm && this.#kdcs.length > 0) return this.#kdcs;
    return (await resolveSrv(`_kerberos._tcp.${realm}`)).map(({ name, port }) => ({ host: name, port }));
  }
}

/** Returns the contents of a file and of the files that it includes, or '' if the file cannot be read. */
function textOf(file: string, depth = 0): string {
  let text: string;
  try {
    text = readFileSync(file, 'utf8');
  } catch {
    return '';
  }
  if (depth === MAX_INCLUDES) return text;
  return text.replace(/^include(dir)?\s+(\S+)\s*$/gm, (_, isDirectory: string | undefined, path: string) =>
    (isDirectory === undefined ? [path] : filesIn(path)).map((one) => textOf(one, depth + 1)).join('\n'),
  );
}

/**
 * Returns the configuration files in an included directory. Other names are skipped, because editors and package
 * managers leave backup files.
 */
function filesIn(directory: string): string[] {
  try {
    const names = readdirSync(directory).filter((name) => /^[\w-]+$|^[^.].*\.conf$/.test(name));
    return names.sort().map((name) => join(directory, name));
  } catch {
    return [];
  }
}
