/**
 * Publishing never overwrites a version, and can be repeated after any failure. So it keeps no state of its own: it
 * compares each destination with the release, and plans only the steps that are missing.
 *
 * For example, a run is killed after npm has stored the third package. The next run finds three packages with the right
 * checksums, and plans the other six. If it found another checksum, it would stop before its first step.
 */

export interface Step {
  readonly title: string;
  run(): Promise<unknown>;
}

/** The steps that one destination still needs. */
export interface Plan {
  /** These add the version. */
  readonly uploads: readonly Step[];
  /** These lead users to the version, so they wait for the uploads to all destinations. */
  readonly announcements: readonly Step[];
}

/** Returns the error for something that is published with other content. */
export function conflict(what: string, published: string, built: string): Error {
  return new Error(
    `${what} is already published with different content (${published}, but this build has ${built}). ` +
      'It is never overwritten. Continue with the files of the first build, or release a new version.',
  );
}
