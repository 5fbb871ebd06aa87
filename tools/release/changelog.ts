/** Edits and reads CHANGELOG.md, which has one section for each version of `skarab`. Pure. */
import { relinked } from '../pack/links.ts';

/** Adds the section of a version, with one item for each summary. */
export function withRelease(changelog: string, version: string, summaries: readonly string[]): string {
  const items = summaries.map((summary) => `- ${summary.trim().replaceAll(/\n(?=.)/g, '\n  ')}\n`).join('');
  const section = `## ${version}\n${items && `\n${items}`}`;
  return changelog.replace(/^(?=## )/m, () => `${section}\n`);
}

/**
 * Returns the text of a version's section. Its links lead to the files of that version in `repository`, a URL.
 *
 * @throws RangeError if there is none.
 */
export function notesOf(changelog: string, version: string, repository: string): string {
  const section = changelog.split(/^## /m).find((text) => text.startsWith(`${version}\n`));
  if (section === undefined)
    throw new RangeError(`CHANGELOG.md has no section ${version}; run: npm run release:version`);
  return relinked(
    'CHANGELOG.md',
    section.slice(version.length).trim(),
    (path) => `${repository}/blob/v${version}/${path}`,
  );
}

/** Replaces a version in the lines that mention Skarab, unless it is a part of a longer number such as an address. */
export function withVersion(text: string, previous: string, version: string): string {
  const pattern = new RegExp(`(?<![\\d.])${RegExp.escape(previous)}(?!\\.?\\d)`, 'g');
  return text.replaceAll(/^.*(skarab|YOUR-REPOSITORY).*$/gim, (line) => line.replaceAll(pattern, version));
}
