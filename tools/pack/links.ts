/** The links between the Markdown files of this repository. */
import { dirname, join } from 'node:path/posix';

const RELATIVE_LINK = /```.*?```|\[([^[\]]*)\]\((?![a-z]+:|#)([^)#\s]+)(#[^)]*)?\)/gs;

/**
 * Returns the text of a page with new addresses in its relative links. `addressOf` takes a path from the root;
 * undefined turns the link into plain text.
 */
export function relinked(page: string, text: string, addressOf: (path: string) => string | undefined): string {
  return text.replaceAll(RELATIVE_LINK, (match, label: string, link: string | undefined, anchor = '') => {
    if (link === undefined) return match;
    const address = addressOf(join(dirname(page), link));
    return address === undefined ? label : `[${label}](${address}${anchor})`;
  });
}
