/**
 * The layers below Skarab, which change only with Debian's packages: libraries and users for every image, and a shell
 * for the default one.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Entry } from '../archive.ts';
import type { DebianPackage } from './debian.ts';

/** The user of apache/kafka, so that volumes of that image stay writable. */
export const USER_ID = 1000;

/** The commands of the default image, by the program that implements them. */
const COMMANDS: Readonly<Record<string, string>> = {
  bash: 'sh',
  busybox: `[ ash awk base64 basename bc cat chgrp chmod chown clear cmp cp cut date dd df diff dirname dos2unix du echo egrep env expr false fgrep
    free getopt grep groups gunzip gzip head hexdump hostname id ifconfig ip kill killall less ln ls md5sum mkdir mkfifo mktemp more mv nl nproc
    nslookup od paste pidof ping printf ps pwd readlink realpath rev rm rmdir sed seq setsid sha1sum sha256sum sha512sum shuf sleep sort stat strings stty
    sync tac tail tar tee telnet test time top touch tr true truncate tty uname uniq unzip uptime usleep vi watch wc which whoami xargs xxd
    yes zcat`,
  // BusyBox's find has no -delete, and its netstat has no -p.
  toybox: 'comm find flock install mountpoint netstat nice nohup pgrep pkill printenv split su uuidgen',
  'nc.openbsd': 'nc',
};

export const link = (path: string, target: string): Entry => ({ path, mode: 0o777, link: target });

const text = (path: string, ...lines: string[]): Entry => ({ path, mode: 0o644, content: `${lines.join('\n')}\n` });

function filesOf(packages: readonly DebianPackage[], layer: string): Entry[] {
  return packages.filter((one) => one.layer === layer).flatMap(({ entries }) => entries);
}

/** Returns Mozilla's CA certificates. The bundle of the build machine could contain local CAs. */
function certificates(packages: readonly DebianPackage[]): Entry {
  const { directory } = packages.find(({ name }) => name === 'ca-certificates')!;
  const mozilla = join(directory, 'usr/share/ca-certificates/mozilla');
  const files = readdirSync(mozilla).sort();
  return text(
    'etc/ssl/certs/ca-certificates.crt',
    ...files.map((name) => readFileSync(join(mozilla, name), 'utf8').trim()),
  );
}

export function runtimeLayer(packages: readonly DebianPackage[]): Entry[] {
  const directories = ['bin', 'sbin', 'lib', 'lib64'];
  return [
    ...directories.map((name): Entry => ({ path: `usr/${name}`, mode: 0o755, directory: true })),
    ...directories.map((name) => link(name, `usr/${name}`)),
    ...filesOf(packages, 'runtime'),
    certificates(packages),
    text('etc/passwd', 'root:x:0:0::/root:/bin/sh', `appuser:x:${USER_ID}:${USER_ID}::/home/appuser:/bin/sh`),
    text('etc/group', 'root:x:0:', `appuser:x:${USER_ID}:`),
    text('etc/nsswitch.conf', 'passwd: files', 'group: files', 'hosts: files dns'),
    { path: 'root', mode: 0o700, directory: true },
    { path: 'usr/local/bin', mode: 0o755, directory: true },
    { path: 'tmp', mode: 0o1777, directory: true },
  ];
}

export function shellLayer(packages: readonly DebianPackage[]): Entry[] {
  const commands = Object.entries(COMMANDS).flatMap(([program, names]) =>
    names.split(/\s+/).map((name) => link(`usr/bin/${name}`, program)),
  );
  return [...filesOf(packages, 'shell'), ...commands];
}
