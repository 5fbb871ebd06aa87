/** Decides which release is the latest. Pure. */

/** True for `1.2.3`. False for a prerelease such as `1.2.3-rc.1`, and for a tag that is no version. */
export const isStable = (version: string): boolean => /^\d+\.\d+\.\d+$/.test(version);

const compare = new Intl.Collator('en', { numeric: true }).compare;

/** True if `latest` should name `version`: it is stable, and no higher stable version is published. */
export function isLatest(version: string, published: readonly string[]): boolean {
  return isStable(version) && published.filter(isStable).every((other) => compare(other, version) <= 0);
}
