/** Where a release goes. `release:prepare` writes these addresses into the release, and publishing uses only those. */
import { withoutUnpublished } from '../../pack/unpublished.ts';

export interface Destinations {
  /** The repository on GitHub, such as `https://HOST/OWNER/NAME`. It gets the downloads and the site's branch. */
  readonly repository: string;
  /** The repository of the images, such as `HOST/OWNER/skarab`. */
  readonly image: string;
  /** The URL at which GitHub Pages serves the site, without a slash at its end. */
  readonly site: string;
}

/** @throws RangeError if a variable is missing or malformed. */
export function readDestinations(env: NodeJS.ProcessEnv): Destinations {
  const read = (name: string, pattern: RegExp, example: string): string => {
    const value = env[name]?.replace(/\/$/, '') ?? '';
    if (!pattern.test(value)) throw new RangeError(`Set ${name} to a value such as ${example}; it is "${value}".`);
    return value;
  };

  return {
    repository: read('SKARAB_REPOSITORY_URL', /^https:\/\/[\w.:-]+(\/[\w.-]+){2}$/, 'https://HOST/OWNER/NAME'),
    image: read('SKARAB_IMAGE_REPOSITORY', /^[\w-]+[.:][\w.:-]+(\/[a-z0-9._-]+)+$/, 'HOST/owner/skarab'),
    site: read('SKARAB_SITE_URL', /^https:\/\/[\w.:-]+(\/[\w.-]+)*$/, 'https://HOST/PATH'),
  };
}

/** Replaces the placeholders of a manual, such as those in docs/deploy/releases.md. */
export function fillPlaceholders(text: string, version: string, { repository, image, site }: Destinations): string {
  return withoutUnpublished(text)
    .replaceAll('RELEASE-VERSION', version)
    .replaceAll('REPOSITORY-URL', repository)
    .replaceAll('IMAGE-REPOSITORY', image)
    .replaceAll('SITE-URL', site);
}
