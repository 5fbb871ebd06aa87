/**
 * The permissions of new files and directories. Cluster metadata files contain SCRAM credentials, delegation tokens and
 * dynamically configured passwords, so only the files' owner may read them. All other files have the same permissions
 * as in Kafka.
 */
import { chmodSync } from 'node:fs';

const WITH_CREDENTIALS =
  /(?:^|[/\\])(?:__cluster_metadata-0(?:\.\w+-stray)?(?:[/\\][^/\\]*)?|bootstrap\.checkpoint(?:\.tmp)?)$/;

export function fileModeOf(path: string): number {
  return WITH_CREDENTIALS.test(path) ? 0o600 : 0o644;
}

/**
 * Makes a directory with credentials inaccessible to other users. That also protects the files that JVM Kafka has
 * created in it.
 */
export function protectDirectory(directory: string): void {
  if (!WITH_CREDENTIALS.test(directory)) return;
  try {
    chmodSync(directory, 0o700);
  } catch {
    // Ignore the error. The directory belongs to another user, or its file system has no permissions, and either is the
    // operator's choice.
  }
}
